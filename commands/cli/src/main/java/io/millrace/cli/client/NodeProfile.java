package io.millrace.cli.client;

import io.millrace.cli.profile.Profile;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.network.ListenerName;
import org.jspecify.annotations.Nullable;

/// Reaches a cluster with a broker's own certificate, through its inter-broker listener.
final class NodeProfile {
  private NodeProfile() {}

  /// Null unless that listener uses SSL, and no listener serves the commands' plaintext default.
  ///
  /// @param node the broker's settings
  static @Nullable Profile of(Map<String, String> node) {
    var listener = ListenerName.normalised(node.getOrDefault("inter.broker.listener.name", "none"));
    List<String> protocols = list(node, "listener.security.protocol.map");
    String scheme = listener.value() + "://";
    String address =
        list(node, "advertised.listeners").stream()
            .filter(it -> it.startsWith(scheme))
            .findFirst()
            .orElse(null);
    if (address == null
        || !protocols.contains(listener.value() + ":SSL")
        || protocols.stream().anyMatch(it -> it.endsWith(":PLAINTEXT"))) {
      return null;
    }
    Map<String, String> client = new TreeMap<>(Map.of("security.protocol", "SSL"));
    for (String prefix : List.of("", listener.configPrefix())) {
      node.forEach((key, value) -> {
        if (key.startsWith(prefix + "ssl.key") || key.startsWith(prefix + "ssl.trust")) {
          client.put(key.substring(prefix.length()), value);
        }
      });
    }
    return new Profile(address.substring(scheme.length()), "", client);
  }

  private static List<String> list(Map<String, String> node, String key) {
    return Stream.of(node.getOrDefault(key, "").split(",")).map(String::strip).toList();
  }
}
