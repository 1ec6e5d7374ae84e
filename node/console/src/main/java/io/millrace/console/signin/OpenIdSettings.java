package io.millrace.console.signin;

import static io.millrace.config.ConsoleSettings.text;

import io.millrace.config.ConsoleSettings;
import io.millrace.network.http.UrlAuthority;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.types.Password;

/// The OpenID provider at which people sign in, and how it knows the console.
///
/// @param secret empty for a public client
/// @param userClaim the claim of the ID token that names the user
public record OpenIdSettings(
    String issuer, String clientId, Password secret, String scope, String userClaim) {

  /// Empty where the properties name no provider.
  ///
  /// @param usualClaim the claim that names the users of Kafka clients
  /// @throws IllegalArgumentException saying which key has a value that cannot be
  public static Optional<OpenIdSettings> of(Map<String, ?> properties, String usualClaim) {
    String issuer = text(properties, ConsoleSettings.OPENID_ISSUER);
    String clientId = text(properties, ConsoleSettings.OPENID_CLIENT);
    if (issuer.isEmpty() && clientId.isEmpty()) {
      return Optional.empty();
    }
    if (!isSafe(issuer)) {
      throw new IllegalArgumentException(
          ConsoleSettings.OPENID_ISSUER + " must be an https:// URL, or http:// on this machine");
    }
    if (clientId.isEmpty()) {
      throw new IllegalArgumentException(ConsoleSettings.OPENID_CLIENT + " is missing");
    }
    String scopes = text(properties, ConsoleSettings.OPENID_SCOPES);
    String claim = text(properties, ConsoleSettings.OPENID_CLAIM);
    return Optional.of(
        new OpenIdSettings(
            issuer,
            clientId,
            new Password(text(properties, ConsoleSettings.OPENID_SECRET)),
            Arrays.stream(("openid," + scopes).split("[,\\s]+"))
                .distinct()
                .collect(Collectors.joining(" ")),
            claim.isEmpty() ? usualClaim : claim));
  }

  /// Whether nobody on the network can read what goes to this URL.
  static boolean isSafe(String url) {
    try {
      URI uri = new URI(url);
      String host = UrlAuthority.of(uri).map(UrlAuthority::host).orElse(null);
      return host != null
          && ("https".equals(uri.getScheme())
              || ("http".equals(uri.getScheme())
                  && Set.of("127.0.0.1", "[::1]", "localhost").contains(host)));
    } catch (URISyntaxException _) {
      return false;
    }
  }
}
