package io.millrace.cli.environment;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Reads listeners from settings that are not validated yet. The node reports malformed entries.
final class ListenerProtocols {
  private ListenerProtocols() {}

  /// The security protocol by listener name, both in lower case. Includes the controller listeners
  /// that a broker only connects to.
  static Map<String, String> of(Map<String, String> properties) {
    Map<String, String> protocols = new LinkedHashMap<>();
    for (String key : List.of("listeners", "controller.listener.names")) {
      for (String listener : entries(properties, key)) {
        String name = listener.split(":", 2)[0];
        protocols.put(name, name);
      }
    }
    for (String entry : entries(properties, "listener.security.protocol.map")) {
      String[] pair = entry.split("\\s*:\\s*", 2);
      protocols.replace(pair[0], pair[pair.length - 1]);
    }
    return protocols;
  }

  /// The entries of a list setting, in lower case.
  static List<String> entries(Map<String, String> properties, String key) {
    return Arrays.stream(properties.getOrDefault(key, "").toLowerCase(Locale.ROOT).split(","))
        .map(String::strip)
        .filter(entry -> !entry.isEmpty())
        .toList();
  }
}
