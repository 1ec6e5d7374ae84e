package io.millrace.config;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.network.SocketServerConfigs;
import org.apache.kafka.server.config.AbstractKafkaConfig;

/// Checks properties of the form `listener.name.<listener>.[<mechanism>.]<setting>`. As in Kafka,
/// they take effect only with exactly this prefix, in lower case.
final class ListenerKeys {

  private static final String PREFIX = "listener.name.";

  private static final List<String> NAMING_LISTENERS =
      List.of(
          "listeners",
          "listener.security.protocol.map",
          "controller.listener.names",
          "inter.broker.listener.name",
          "security.inter.broker.protocol");

  /// In lower case. Includes listeners that only other nodes bind.
  private final Set<String> listeners = new TreeSet<>();

  ListenerKeys(Map<String, String> properties) {
    for (String key : NAMING_LISTENERS) {
      String unset = key.equals("listeners") ? SocketServerConfigs.LISTENERS_DEFAULT : "";
      for (String entry : properties.getOrDefault(key, unset).split(",", -1)) {
        listeners.add(entry.split(":", 2)[0].strip().toLowerCase(Locale.ROOT));
      }
    }
    listeners.remove("");
  }

  /// The setting that `key` overrides; empty unless both the listener and the setting exist.
  Optional<String> setting(String key) {
    return listeners.stream()
        .map(listener -> PREFIX + listener + ".")
        .filter(key::startsWith)
        .map(prefix -> Overrides.SETTINGS.get(key.substring(prefix.length())))
        .filter(Objects::nonNull)
        .findFirst();
  }

  /// Whether `key` has the prefix, but names no existing listener or no setting.
  boolean isUnknown(String key) {
    return key.startsWith(PREFIX) && setting(key).isEmpty();
  }

  /// The listener's property of which `key` is a misspelling, in the prefix, the setting or both.
  Optional<String> meant(String key) {
    String plain = Spelling.plain(key);
    // Only one typo in the prefix: INTERNAL and EXTERNAL are two apart.
    for (int typos = 0; typos <= 1; typos++) {
      for (int dot = plain.indexOf('.'); dot >= 0; dot = plain.indexOf('.', dot + 1)) {
        String rest = plain.substring(dot + 1);
        Optional<String> meant =
            prefix(plain.substring(0, dot), typos)
                .flatMap(prefix ->
                    Spelling.nearest(rest, Overrides.SETTINGS.keySet()).map(prefix::concat));
        if (meant.isPresent()) {
          return meant;
        }
      }
    }
    return Optional.empty();
  }

  private Optional<String> prefix(String written, int typos) {
    return listeners.stream()
        .filter(listener ->
            written.equals(Spelling.plain("listener." + listener))
                || Spelling.distance(written, Spelling.plain(PREFIX + listener), typos + 1)
                    <= typos)
        .map(listener -> PREFIX + listener + ".")
        .findFirst();
  }

  /// Loaded only if a property has a listener prefix.
  private static final class Overrides {

    /// Each text that may follow the prefix, with the setting that it overrides.
    static final Map<String, String> SETTINGS = new TreeMap<>();

    static {
      for (String name : AbstractKafkaConfig.CONFIG_DEF.names()) {
        SETTINGS.put(name, name);
        if (name.startsWith("sasl.") || name.equals("connections.max.reauth.ms")) {
          KeyPolicy.MECHANISMS.forEach(mechanism -> SETTINGS.put(mechanism + name, name));
        }
      }
    }
  }
}
