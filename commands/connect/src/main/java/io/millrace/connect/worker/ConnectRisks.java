package io.millrace.connect.worker;

import io.millrace.admin.plan.Risk;
import io.millrace.admin.text.Secrets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/// Finds the properties of workers and connectors that expose secrets.
public final class ConnectRisks {
  private ConnectRisks() {}

  /// Whether the user has set the REST extensions, even to none, or requires certificates.
  static boolean choosesAuthentication(Map<String, String> properties) {
    return properties.containsKey(RestCredentials.EXTENSIONS)
        || listenersWithoutCertificates(properties).findAny().isEmpty();
  }

  private static Stream<String> listenersWithoutCertificates(Map<String, String> properties) {
    // Connect ignores the unprefixed TLS properties once one has the prefix.
    String prefix = "listeners.https.";
    boolean prefixed = properties.keySet().stream().anyMatch(key -> key.startsWith(prefix));
    boolean certificates =
        "required".equals(properties.get((prefixed ? prefix : "") + "ssl.client.auth"));
    return Stream.of(properties.getOrDefault("listeners", "").split(","))
        .map(url -> url.strip().toLowerCase(Locale.ROOT))
        .filter(url -> !(certificates && url.startsWith("https:")));
  }

  public static List<Risk> ofWorker(Map<String, String> properties) {
    if (!(properties.get(RestCredentials.EXTENSIONS) instanceof String extensions)
        || !extensions.isBlank()) {
      return List.of();
    }
    return listenersWithoutCertificates(properties)
        .map(url ->
            Risk.of(
                Risk.Kind.EXPOSES_DATA,
                "listener " + url,
                "Anyone who reaches it can run connectors and read the worker's secrets without authentication."
                    + " Omit the empty rest.extension.classes, or use HTTPS with listeners.https.ssl.client.auth=required."))
        .toList();
  }

  public static List<Risk> ofConnector(Map<String, String> config) {
    return Secrets.literalIn(config).stream()
        // These refer to record headers, not to HTTP headers.
        .filter(key -> !key.matches("(transforms|errors)\\..*headers.*"))
        .map(key ->
            Risk.of(
                Risk.Kind.EXPOSES_DATA,
                "property " + key,
                "Readers of the config topic and the REST API see its value."
                    + " Refer to a config provider instead, such as ${secrets:DIR/secrets:FILE}."))
        .toList();
  }
}
