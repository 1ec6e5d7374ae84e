package io.millrace.console.signin;

import static io.millrace.metadata.json.PlainJson.JSON;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.network.http.OutboundHttp;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jose4j.jwa.AlgorithmConstraints.ConstraintType;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.jwt.consumer.ErrorCodes;
import org.jose4j.jwt.consumer.InvalidJwtException;
import org.jose4j.jwt.consumer.JwtConsumerBuilder;
import org.jose4j.keys.resolvers.JwksVerificationKeyResolver;
import org.jose4j.lang.JoseException;
import org.jspecify.annotations.Nullable;

/// The console's side of OpenID Connect's code flow. Any thread that may block.
///
/// The provider's keys are fetched for each sign-in, so a new or a withdrawn key counts at once.
final class OpenIdProvider {

  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Map<String, String> ACCEPT_JSON = Map.of("Accept", "application/json");
  private static final int MOST_BYTES = 1 << 20;
  private static final int CLOCK_SKEW_S = 30;
  private static final long DISCOVERY_NANOS = TimeUnit.MINUTES.toNanos(5);

  /// The provider has answered, but does not vouch for the visitor. The message holds no token.
  static final class Refused extends Exception {
    private static final long serialVersionUID = 1L;

    Refused(String why) {
      super(why);
    }
  }

  private record Discovery(JsonNode document, long nanos) {}

  private final OpenIdSettings settings;
  private final OutboundHttp http = new OutboundHttp(null, TIMEOUT, TIMEOUT, MOST_BYTES);
  private volatile @Nullable Discovery discovery;

  OpenIdProvider(OpenIdSettings settings) {
    this.settings = settings;
  }

  /// Where the browser signs in.
  String signInUrl(OpenIdAttempt attempt) throws IOException, InterruptedException {
    URI endpoint = endpoint("authorization_endpoint");
    return endpoint
        + (endpoint.getRawQuery() == null ? "?" : "&")
        + form(
            Map.of(
                "response_type",
                "code",
                "client_id",
                settings.clientId(),
                "scope",
                settings.scope(),
                "redirect_uri",
                attempt.redirectUri(),
                "state",
                attempt.state(),
                "nonce",
                attempt.nonce(),
                "code_challenge",
                attempt.challenge(),
                "code_challenge_method",
                "S256"));
  }

  /// The name of the user to whom the provider has given this code.
  String user(OpenIdAttempt attempt, String code)
      throws Refused, IOException, InterruptedException {
    JwtClaims claims = verify(redeem(attempt, code));
    if (!attempt.nonce().equals(claims.getClaimValue("nonce"))) {
      throw new Refused("the ID token belongs to another sign-in");
    }
    if (claims.hasClaim("azp") && !settings.clientId().equals(claims.getClaimValue("azp"))) {
      throw new Refused("the ID token is for another client");
    }
    if (settings.userClaim().equals("email")
        && "false".equals(claims.getClaimValueAsString("email_verified"))) {
      throw new Refused("the provider has not verified the email address");
    }
    if (claims.getClaimValue(settings.userClaim()) instanceof String user && !user.isBlank()) {
      return user;
    }
    throw new Refused("the ID token has no claim " + settings.userClaim());
  }

  private String redeem(OpenIdAttempt attempt, String code)
      throws Refused, IOException, InterruptedException {
    Map<String, String> fields = new HashMap<>();
    fields.put("grant_type", "authorization_code");
    fields.put("code", code);
    fields.put("redirect_uri", attempt.redirectUri());
    fields.put("code_verifier", attempt.verifier());
    Map<String, String> headers = new HashMap<>(ACCEPT_JSON);
    headers.put("Content-Type", "application/x-www-form-urlencoded");
    if (settings.secret().value().isEmpty()) {
      fields.put("client_id", settings.clientId());
    } else {
      String client = encoded(settings.clientId()) + ":" + encoded(settings.secret().value());
      headers.put(
          "Authorization",
          "Basic " + Base64.getEncoder().encodeToString(client.getBytes(StandardCharsets.UTF_8)));
    }
    URI url = endpoint("token_endpoint");
    JsonNode answer =
        parse(url, http.post(url, headers, form(fields).getBytes(StandardCharsets.UTF_8)));
    if (!answer.path("id_token").isTextual()) {
      String error = answer.path("error").asText();
      throw new Refused(
          "the provider returned no ID token" + (error.matches("\\w{1,40}") ? ": " + error : ""));
    }
    return answer.path("id_token").asText();
  }

  private JwtClaims verify(String token) throws Refused, IOException, InterruptedException {
    String keys = get(endpoint("jwks_uri")).toString();
    try {
      return new JwtConsumerBuilder()
          .setVerificationKeyResolver(
              new JwksVerificationKeyResolver(new JsonWebKeySet(keys).getJsonWebKeys()))
          .setJwsAlgorithmConstraints(ConstraintType.BLOCK, "none", "HS256", "HS384", "HS512")
          .setExpectedIssuer(settings.issuer())
          .setExpectedAudience(settings.clientId())
          .setRequireExpirationTime()
          .setAllowedClockSkewInSeconds(CLOCK_SKEW_S)
          .build()
          .processToClaims(token);
    } catch (JoseException e) {
      throw new IOException("its keys cannot be read", e);
    } catch (InvalidJwtException e) {
      throw new Refused("the ID token " + flaw(e));
    }
  }

  /// The library's own message quotes the token.
  private static String flaw(InvalidJwtException e) {
    if (e.hasExpired()) {
      return "has expired";
    }
    if (e.hasErrorCode(ErrorCodes.AUDIENCE_INVALID)) {
      return "is for another client";
    }
    return e.hasErrorCode(ErrorCodes.ISSUER_INVALID)
        ? "is from another issuer"
        : "is incomplete, or the provider has not signed it";
  }

  private URI endpoint(String name) throws IOException, InterruptedException {
    Discovery known = discovery;
    if (known == null || System.nanoTime() - known.nanos > DISCOVERY_NANOS) {
      String url = settings.issuer().replaceFirst("/$", "") + "/.well-known/openid-configuration";
      known = new Discovery(get(URI.create(url)), System.nanoTime());
      if (!known.document.path("issuer").asText().equals(settings.issuer())) {
        throw new IOException(url + " names the issuer " + known.document.get("issuer"));
      }
      discovery = known;
    }
    String url = known.document.path(name).asText();
    if (!OpenIdSettings.isSafe(url)) {
      throw new IOException("its " + name + " is not an https:// URL");
    }
    return URI.create(url);
  }

  private JsonNode get(URI url) throws IOException, InterruptedException {
    return parse(url, http.get(url, ACCEPT_JSON));
  }

  private static JsonNode parse(URI url, OutboundHttp.Response answer) throws IOException {
    try {
      return JSON.readTree(answer.body());
    } catch (IOException _) {
      throw new IOException(url + " returned status " + answer.status() + " and no JSON");
    }
  }

  private static String form(Map<String, String> fields) {
    return fields.entrySet().stream()
        .map(field -> field.getKey() + "=" + encoded(field.getValue()))
        .collect(Collectors.joining("&"));
  }

  private static String encoded(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8);
  }
}
