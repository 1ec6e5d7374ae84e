package io.millrace.console.records.schema;

import static io.millrace.server.config.ConsoleSettings.text;

import io.millrace.server.config.ConsoleSettings;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Where the schema registry is, and how this node signs in there.
///
/// @param authorization the header that it wants; null for none
public record RegistrySettings(URI url, @Nullable String authorization) {

  /// Reads a node's properties.
  ///
  /// @return null where they name no registry
  /// @throws IllegalArgumentException saying which key has a value that cannot be
  public static @Nullable RegistrySettings of(Map<String, ?> properties) {
    String url = text(properties, ConsoleSettings.REGISTRY);
    if (url.isEmpty()) {
      return null;
    }
    if (!url.matches("https?://[^\\s/?#]+(/[^\\s?#]*)?")) {
      throw new IllegalArgumentException(
          ConsoleSettings.REGISTRY + " must be like http://registry.example:8081");
    }
    String basic = text(properties, ConsoleSettings.REGISTRY_USER);
    String bearer = text(properties, ConsoleSettings.REGISTRY_TOKEN);
    if (!basic.isEmpty() && !basic.contains(":")) {
      throw new IllegalArgumentException(ConsoleSettings.REGISTRY_USER + " must be user:password");
    }
    String encoded = Base64.getEncoder().encodeToString(basic.getBytes(StandardCharsets.UTF_8));
    String authorization =
        !basic.isEmpty() ? "Basic " + encoded : bearer.isEmpty() ? null : "Bearer " + bearer;
    return new RegistrySettings(URI.create(url.endsWith("/") ? url : url + "/"), authorization);
  }

  /// Without the password.
  @Override
  public String toString() {
    return url.toString();
  }
}
