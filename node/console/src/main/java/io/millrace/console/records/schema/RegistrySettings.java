package io.millrace.console.records.schema;

import static io.millrace.config.ConsoleSettings.text;

import io.millrace.config.ConsoleSettings;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Where the schema registry is, and how this node signs in there.
///
/// @param urls the instances of one registry
/// @param authorization the header that it wants; null for none
public record RegistrySettings(List<URI> urls, @Nullable String authorization) {

  /// Unlike [URI#getHost], this accepts host names with underscores, which containers often have.
  private static final Pattern URL =
      Pattern.compile("https?://([^/?#]*@)?([\\w.-]+|\\[[^/]+])(:\\d{0,5})?(/[^?#]*)?");

  /// Reads a node's properties.
  ///
  /// @return null where they name no registry
  /// @throws IllegalArgumentException saying which key has a value that cannot be
  public static @Nullable RegistrySettings of(Map<String, ?> properties) {
    String basic = text(properties, ConsoleSettings.REGISTRY_USER);
    String bearer = text(properties, ConsoleSettings.REGISTRY_TOKEN);
    List<URI> urls = new ArrayList<>();
    // A password may contain commas.
    for (String entry :
        text(properties, ConsoleSettings.REGISTRY).split(",\\s*(?=https?://|$)", -1)) {
      if (!entry.isBlank()) {
        URI url = parse(entry.strip());
        int at = url.getAuthority().lastIndexOf('@');
        if (basic.isEmpty() && bearer.isEmpty() && at > 0) {
          String user = url.getAuthority().substring(0, at);
          basic = user.contains(":") ? user : user + ":";
        }
        urls.add(URI.create(url.toString().replaceFirst("//[^/]*@", "//")));
      }
    }
    if (urls.isEmpty()) {
      return null;
    }
    if (!basic.isEmpty() && !basic.contains(":")) {
      throw new IllegalArgumentException(ConsoleSettings.REGISTRY_USER + " must be user:password");
    }
    String encoded = Base64.getEncoder().encodeToString(basic.getBytes(StandardCharsets.UTF_8));
    String authorization =
        !basic.isEmpty() ? "Basic " + encoded : bearer.isEmpty() ? null : "Bearer " + bearer;
    return new RegistrySettings(List.copyOf(urls), authorization);
  }

  private static URI parse(String text) {
    try {
      if (URL.matcher(text).matches()) {
        return new URI(text.endsWith("/") ? text : text + "/");
      }
    } catch (URISyntaxException _) {
      // Its message would repeat a password.
    }
    throw new IllegalArgumentException(
        ConsoleSettings.REGISTRY
            + " must be like http://registry.example:8081, or a comma-separated list of such URLs");
  }

  /// Without the password.
  @Override
  public String toString() {
    return urls.toString();
  }
}
