package io.millrace.cli.environment;

import io.millrace.toolkit.CommandFailure;
import java.io.IOException;
import java.io.StringReader;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;

/// Maps `KAFKA_LOG_DIRS` and Bitnami's `KAFKA_CFG_LOG_DIRS` to `log.dirs`.
final class SettingVariables {
  static final String BITNAMI_PREFIX = "KAFKA_CFG_";

  private SettingVariables() {}

  /// Overrides `properties`. Bitnami's spelling wins.
  static void apply(Map<String, String> variables, Map<String, String> properties) {
    Map<String, String> settings = new LinkedHashMap<>();
    variables.forEach((name, value) -> {
      if (name.startsWith(BITNAMI_PREFIX) || !settings.containsKey(key(name))) {
        settings.put(key(name), unescape(name, value));
      }
    });
    properties.putAll(settings);
    // Listener names and SCRAM mechanisms are often written with single underscores.
    for (String listener : ListenerProtocols.of(properties).keySet()) {
      String dotted = "listener.name." + listener.replaceAll("[_-]", ".") + ".";
      settings.forEach((key, value) -> {
        String corrected = key.replace(dotted, "listener.name." + listener + ".");
        if (!corrected.equals(key) && !belongsToAnotherListener(key, listener, properties)) {
          properties.remove(key);
          properties.put(corrected, value);
        }
      });
    }
  }

  /// With the listeners SASL and SASL_SSL, `listener.name.sasl.ssl.client.auth` is a setting of
  /// SASL.
  private static boolean belongsToAnotherListener(
      String key, String listener, Map<String, String> properties) {
    String setting = key.substring(("listener.name." + listener + ".").length());
    return !setting.matches("(ssl|sasl|plain|scram-.*|oauthbearer|gssapi|max|connections)\\..*")
        && ListenerProtocols.of(properties).keySet().stream()
            .anyMatch(other -> key.startsWith("listener.name." + other + "."));
  }

  private static String key(String variable) {
    return variable
        .replaceFirst("KAFKA_(CFG_)?", "")
        .toLowerCase(Locale.ROOT)
        .replace('_', '.')
        .replace("...", "-")
        .replace("..", "_")
        .replace(".scram.sha.", ".scram-sha-");
  }

  /// Kafka's images write the values to a properties file, so compose files rely on its escapes:
  /// `\n` in PEM text, and a backslash that continues a line. Other line breaks are kept.
  private static String unescape(String variable, String value) {
    Properties parsed = new Properties();
    try {
      String line = value.strip().replace("\r", "").replaceAll("(?<!\\\\)\n", "\\\\n");
      parsed.load(new StringReader("value=" + line));
    } catch (IOException | IllegalArgumentException _) {
      throw CommandFailure.usage(
          variable + " has a malformed escape sequence", "write a backslash as two backslashes");
    }
    return parsed.getProperty("value");
  }
}
