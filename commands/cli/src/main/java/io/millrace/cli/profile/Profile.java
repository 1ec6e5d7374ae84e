package io.millrace.cli.profile;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// How a cluster is reached.
///
/// @param bootstrap `host:port,…`
/// @param commandConfig a file with properties of Kafka's clients; empty for none
/// @param properties more of them, which win over the file
public record Profile(String bootstrap, String commandConfig, Map<String, String> properties) {

  Map<String, Object> toJson() {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("bootstrap", bootstrap);
    json.put("command_config", commandConfig);
    json.put("properties", properties);
    return json;
  }

  static Profile of(@Nullable Object json) {
    Map<String, String> properties = new LinkedHashMap<>();
    if (json instanceof Map<?, ?> map) {
      if (map.get("properties") instanceof Map<?, ?> given) {
        given.forEach((key, value) -> properties.put(String.valueOf(key), String.valueOf(value)));
      }
      return new Profile(text(map.get("bootstrap")), text(map.get("command_config")), properties);
    }
    return new Profile("", "", properties);
  }

  private static String text(@Nullable Object value) {
    return value == null ? "" : value.toString();
  }
}
