package io.millrace.console.signin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.millrace.admin.client.CallFailure;
import io.millrace.console.call.Visitor;
import io.millrace.security.SignInObserver;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.image.ScramImage;
import org.jose4j.base64url.Base64Url;
import org.jose4j.json.JsonUtil;
import org.jose4j.jwk.EcJwkGenerator;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwk.PublicJsonWebKey;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.keys.EllipticCurves;
import org.jose4j.lang.JoseException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A provider whose tokens are wrong in one way each. The acceptance suite has an independent one.
class OpenIdDoorTest {

  private static final InetAddress HERE = InetAddress.getLoopbackAddress();
  private static final String ORIGIN = "https://127.0.0.1:9292";

  private final HttpServer provider = HttpServer.create(new InetSocketAddress(HERE, 0), 0);
  private final String issuer = "http://127.0.0.1:" + provider.getAddress().getPort();
  private final PublicJsonWebKey key = EcJwkGenerator.generateJwk(EllipticCurves.P256);
  private final JwtClaims claims = new JwtClaims();
  private final OpenIdDoor door = door(issuer);
  private final OpenIdDoor.Detour detour;
  private volatile String token = "";

  OpenIdDoorTest() throws Exception {
    serve(
        "/.well-known/openid-configuration",
        () ->
            JsonUtil.toJson(
                Map.of(
                    "issuer",
                    issuer,
                    "authorization_endpoint",
                    issuer + "/ask",
                    "token_endpoint",
                    issuer + "/token",
                    "jwks_uri",
                    issuer + "/keys")));
    serve("/keys", () -> new JsonWebKeySet(key).toJson());
    serve("/token", () -> JsonUtil.toJson(Map.of("id_token", token)));
    provider.start();
    detour = door.begin(ORIGIN);
    claims.setIssuer(issuer);
    claims.setAudience("console");
    claims.setExpirationTimeMinutesInTheFuture(5);
    claims.setClaim("nonce", parameter(detour, "nonce"));
    claims.setClaim("email", "alice@example.com");
  }

  @AfterEach
  void stop() {
    provider.stop(0);
  }

  private static OpenIdDoor door(String issuer) {
    return new OpenIdDoor(
        OpenIdSettings.of(
                Map.of("console.openid.issuer", issuer, "console.openid.client.id", "console"),
                "email")
            .orElseThrow(),
        new PasswordDoor(
            () -> ScramImage.EMPTY, false, (_, _, _, _, _) -> true, SignInObserver.NONE),
        SignInObserver.NONE);
  }

  private void serve(String path, Supplier<String> json) {
    provider.createContext(
        path,
        exchange -> {
          try (exchange) {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(json.get().getBytes(StandardCharsets.UTF_8));
          }
        });
  }

  private static String parameter(OpenIdDoor.Detour detour, String name) {
    return detour.url().replaceFirst(".*[?&]" + name + "=([^&]*).*", "$1");
  }

  private void sign(PublicJsonWebKey by) throws JoseException {
    JsonWebSignature signature = new JsonWebSignature();
    signature.setPayload(claims.toJson());
    signature.setKey(by.getPrivateKey());
    signature.setAlgorithmHeaderValue("ES256");
    token = signature.getCompactSerialization();
  }

  private String finish(OpenIdDoor.Detour of) throws CallFailure, InterruptedException {
    return door.finish(ORIGIN, "code", parameter(of, "state"), of.cookie(), HERE);
  }

  @Test
  void theClaimNamesTheUserUntilTheSignOut() throws Exception {
    sign(key);
    String cookie = finish(detour);

    assertThat(door.visitor(null, cookie, HERE))
        .extracting(Visitor::principal)
        .hasToString("User:alice@example.com");
    assertThat(door.visitor(null, detour.cookie(), HERE)).isNull();
    door.signOut(cookie);
    assertThat(door.visitor(null, cookie, HERE)).isNull();
  }

  @ParameterizedTest
  @CsvSource({
    "aud, shop, for another client",
    "azp, shop, for another client",
    "iss, other, from another issuer",
    "nonce, , another sign-in",
    "exp, , incomplete",
    "email, , no claim email",
    "email_verified, false, not verified"
  })
  void aWrongClaimIsRefused(String claim, @Nullable String value, String why) throws Exception {
    claims.setClaim(claim, value);
    sign(key);
    assertThatThrownBy(() -> finish(detour)).hasMessageContaining(why);
  }

  @Test
  void anExpiredTokenIsRefused() throws Exception {
    claims.setExpirationTimeMinutesInTheFuture(-1);
    sign(key);
    assertThatThrownBy(() -> finish(detour)).hasMessageEndingWith("has expired");
  }

  @Test
  void aTokenWithoutTheProvidersSignatureIsRefused() throws Exception {
    sign(EcJwkGenerator.generateJwk(EllipticCurves.P256));
    assertThatThrownBy(() -> finish(detour)).hasMessageEndingWith("has not signed it");

    token =
        Base64Url.encodeUtf8ByteRepresentation("{\"alg\":\"none\"}")
            + "."
            + Base64Url.encodeUtf8ByteRepresentation(claims.toJson())
            + ".";
    assertThatThrownBy(() -> finish(detour)).hasMessageEndingWith("has not signed it");
  }

  @Test
  void anotherBrowserCannotReplayASignIn() throws Exception {
    sign(key);
    OpenIdDoor.Detour other = door.begin(ORIGIN);

    assertThatThrownBy(() -> finish(other)).hasMessageEndingWith("another sign-in");
    for (String cookie : List.of(other.cookie(), "")) {
      assertThatThrownBy(() -> finish(new OpenIdDoor.Detour(detour.url(), cookie)))
          .hasMessageContaining("started in another browser");
    }
  }

  @Test
  void aProviderThatIsDownOrIsAnotherCannotBeUsed() {
    assertThatThrownBy(() -> door(issuer + "/").begin(ORIGIN))
        .hasMessageContaining("cannot be used");
    provider.stop(0);
    assertThatThrownBy(() -> finish(detour)).hasMessageContaining("cannot be used");
  }

  @Test
  void aProviderElsewhereNeedsTls() {
    assertThatThrownBy(() -> door("http://id.invalid"))
        .hasMessageContaining("console.openid.issuer must be an https:// URL");
  }
}
