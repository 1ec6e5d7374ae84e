package io.millrace.config;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigDef.Type;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.network.ListenerName;
import org.jspecify.annotations.Nullable;

/// The optional authentication and TLS of `/metrics`.
public final class MetricsSecurity {

  public static final String USER_INFO = "metrics.basic.auth.user.info";
  public static final String TOKEN = "metrics.bearer.auth.token";

  /// Names the Kafka listener whose certificate the metrics listener presents.
  public static final String TLS_LISTENER = "metrics.ssl.listener.name";

  private final String basic;
  private final String bearer;

  public MetricsSecurity(Map<String, String> properties) {
    basic = Base64.getEncoder().encodeToString(bytes(ConsoleSettings.text(properties, USER_INFO)));
    bearer = ConsoleSettings.text(properties, TOKEN);
  }

  static void define(ConfigDef keys) {
    keys.define(
        USER_INFO,
        Type.PASSWORD,
        null,
        secret("[^:]+:.+", "user:password"),
        Importance.LOW,
        "Requires HTTP Basic authentication for `/metrics`.");
    keys.define(
        TOKEN,
        Type.PASSWORD,
        null,
        secret("\\p{Graph}+", "a token of ASCII characters without spaces"),
        Importance.LOW,
        "Requires this bearer token for `/metrics`. If Basic authentication is also set,"
            + " either credential works.");
    keys.define(
        TLS_LISTENER,
        Type.STRING,
        "",
        Importance.LOW,
        "Serves HTTPS with the certificate of this Kafka listener, and follows its" + " renewals.");
  }

  static void check(Map<String, String> properties, Listeners listeners, Problems problems) {
    String name = ConsoleSettings.text(properties, TLS_LISTENER);
    problems.require(
        name.isEmpty()
            || listeners
                .named(ListenerName.normalised(name))
                .filter(listener -> listener.protocol().name.endsWith("SSL"))
                .isPresent(),
        TLS_LISTENER,
        name,
        "this node has no TLS listener with that name",
        "Name an SSL or SASL_SSL listener, or remove the property to serve plain HTTP");
  }

  /// Rejects an empty value too: an unset variable must not turn authentication off.
  private static ConfigDef.Validator secret(String pattern, String expected) {
    return ConfigDef.LambdaValidator.with(
        (key, value) -> {
          if (value instanceof Password secret && !secret.value().matches(pattern)) {
            throw new ConfigException(key, secret, "must be " + expected);
          }
        },
        () -> expected);
  }

  /// Whether a request with this `Authorization` header may read metrics.
  public boolean accepts(@Nullable String authorization) {
    if (basic.isEmpty() && bearer.isEmpty()) {
      return true;
    }
    String[] parts = Objects.requireNonNullElse(authorization, "").split(" +", 2);
    String expected =
        switch (parts[0].toLowerCase(Locale.ROOT)) {
          case "basic" -> basic;
          case "bearer" -> bearer;
          default -> "";
        };
    return parts.length == 2
        && !expected.isEmpty()
        && MessageDigest.isEqual(bytes(parts[1]), bytes(expected));
  }

  /// The `WWW-Authenticate` header of a 401 response.
  public String challenge() {
    return (basic.isEmpty() ? "Bearer" : "Basic") + " realm=\"metrics\"";
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
