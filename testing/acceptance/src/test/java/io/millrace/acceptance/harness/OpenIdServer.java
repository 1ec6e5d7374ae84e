package io.millrace.acceptance.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// An OpenID server as a process of its own. It gives a token to whoever asks; which claims that
/// has depends on the client's id, as the test says.
public final class OpenIdServer implements AutoCloseable {

  private static final Pattern ACCESS_TOKEN =
      Pattern.compile("\"access_token\"\\s*:\\s*\"([^\"]+)");

  private final HttpClient http = HttpClient.newHttpClient();
  private final String url;
  private final Program.Running process;

  /// @param config of mock-oauth2-server, as JSON
  public OpenIdServer(String config) {
    Path jars = Suite.target().resolve("clients/openid");
    if (!Files.isDirectory(jars)) {
      throw new AssertionError("no OpenID server in " + jars + ": let Maven copy it");
    }
    int port = FreePorts.choose(1).getFirst();
    url = "http://127.0.0.1:" + port;
    process =
        Program.ofJava(
                jars.resolve("*").toString(),
                "no.nav.security.mock.oauth2.StandaloneMockOAuth2ServerKt")
            .with("SERVER_HOSTNAME", "127.0.0.1")
            .with("SERVER_PORT", Integer.toString(port))
            .with("JSON_CONFIG", config)
            .start();
    Await.untilTrue("the OpenID server answers", this::answers);
  }

  private boolean answers() {
    try {
      return send(HttpRequest.newBuilder(URI.create(url + "/isalive"))).statusCode() == 200;
    } catch (UncheckedIOException _) {
      return false;
    }
  }

  private HttpResponse<String> send(HttpRequest.Builder request) {
    try {
      return http.send(
          request.timeout(Duration.ofSeconds(20)).build(), HttpResponse.BodyHandlers.ofString());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  /// What its tokens name as their origin.
  public String issuer(String name) {
    return url + "/" + name;
  }

  /// Where clients ask for tokens.
  public String tokens(String issuer) {
    return issuer(issuer) + "/token";
  }

  /// Where the keys are that its tokens are signed with.
  public String keys(String issuer) {
    return issuer(issuer) + "/jwks";
  }

  /// A token for a client.
  public String token(String issuer, String clientId) {
    String answer =
        send(HttpRequest.newBuilder(URI.create(tokens(issuer)))
                .header("Content-Type", "application/x-www-form-urlencoded")
                .POST(
                    HttpRequest.BodyPublishers.ofString(
                        "grant_type=client_credentials&scope=kafka&client_secret=x&client_id="
                            + clientId)))
            .body();
    Matcher token = ACCESS_TOKEN.matcher(answer);
    if (!token.find()) {
      throw new AssertionError("no token in " + answer);
    }
    return token.group(1);
  }

  @Override
  public void close() {
    process.close();
  }
}
