package io.millrace.export;

import io.millrace.config.ModuleKeys;
import io.millrace.export.delivery.HttpSender;
import io.millrace.export.otlp.Attributes;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;

/// The properties that begin with `export.`, as what they ask for.
///
/// @param elastic null where it is not wanted
/// @param otlp null where it is not wanted
/// @param resource attributes of what OpenTelemetry gets
record ExportSettings(
    long intervalMs,
    @Nullable HttpSender elastic,
    @Nullable HttpSender otlp,
    Map<String, String> resource) {

  /// Reads a node's properties, and the certificates that they name.
  ///
  /// @throws ConfigException naming what cannot be used
  static ExportSettings of(Map<String, String> properties) {
    AbstractConfig config = new AbstractConfig(ModuleKeys.DEFINITIONS, properties, false);
    return new ExportSettings(
        config.getInt(ModuleKeys.EXPORT_INTERVAL),
        server(config, ModuleKeys.ELASTIC, elasticHeaders(config)),
        server(config, ModuleKeys.OTLP, pairs("headers", secret(config, "otlp.headers"))),
        pairs("resource.attributes", config.getString(ModuleKeys.OTLP + "resource.attributes")));
  }

  private static String secret(AbstractConfig config, String key) {
    return config.getPassword("export." + key).value().strip();
  }

  private static @Nullable HttpSender server(
      AbstractConfig config, String prefix, Map<String, String> headers) {
    String url = config.getString(prefix + "url").strip();
    if (url.isEmpty()) {
      return null;
    }
    try {
      headers.forEach(HttpRequest.newBuilder()::header);
    } catch (IllegalArgumentException _) {
      // The exception's message would quote the secret.
      throw new ConfigException(
          prefix + "*: a header or credential has a name or characters that HTTP does not allow");
    }
    Map<String, Object> tls = config.originalsWithPrefix(prefix);
    tls.keySet().removeIf(key -> !key.startsWith("ssl."));
    try {
      return new HttpSender(url, headers, tls);
    } catch (RuntimeException e) {
      throw new ConfigException(prefix + "ssl.…: " + e.getMessage());
    }
  }

  private static Map<String, String> elasticHeaders(AbstractConfig config) {
    String user = config.getString(ModuleKeys.ELASTIC + "user").strip();
    String password = secret(config, "elastic.password");
    String key = secret(config, "elastic.api.key");
    if (!key.isEmpty() && !user.isEmpty()) {
      throw new ConfigException(
          ModuleKeys.ELASTIC + "user and " + ModuleKeys.ELASTIC + "api.key: set one of them");
    }
    if (!key.isEmpty()) {
      // As id:key or, like most tools, with that encoded already.
      return Map.of("Authorization", "ApiKey " + (key.contains(":") ? encoded(key) : key));
    }
    return user.isEmpty()
        ? Map.of()
        : Map.of("Authorization", "Basic " + encoded(user + ":" + password));
  }

  private static String encoded(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }

  private static Map<String, String> pairs(String key, String value) {
    try {
      return new LinkedHashMap<>(Attributes.parse(value));
    } catch (IllegalArgumentException e) {
      throw new ConfigException(
          ModuleKeys.OTLP + key + " must be name=value pairs with commas between them");
    }
  }
}
