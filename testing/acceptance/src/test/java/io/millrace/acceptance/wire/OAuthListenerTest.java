package io.millrace.acceptance.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.NodeProcess;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.OpenIdServer;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A listener at which clients sign in with the tokens of an OpenID server.
@OnlyMillrace
class OAuthListenerTest {

  private static final String CLAIMS =
      """
      {"requestParam": "client_id", "match": "%s", "claims": {"sub": "%1$s", "aud": ["%s"]%s}}\
      """;

  private static final Path DIRECTORY = Suite.scratchDirectory("oauth");
  private static final NodeProcess NODE =
      NodeProcess.withClientListener(DIRECTORY, "SASL_PLAINTEXT");
  private static final String CLIENTS = NODE.address("CLIENTS");
  private static final String ALLOWED = "org.apache.kafka.sasl.oauthbearer.allowed.urls";

  private static OpenIdServer provider;

  @BeforeAll
  static void start() {
    String mappings =
        String.join(
            ",",
            CLAIMS.formatted("alice", "kafka", ""),
            CLAIMS.formatted("late", "kafka", ", \"exp\": 1700000000"),
            CLAIMS.formatted("stray", "shop", ""));
    provider =
        new OpenIdServer(
            """
            {"interactiveLogin": false, "tokenCallbacks": [
              {"issuerId": "ours", "tokenExpiry": 6, "requestMappings": [%s]},
              {"issuerId": "theirs", "tokenExpiry": 3600, "requestMappings": [%1$s]}]}
            """
                .formatted(mappings));
    NODE.with(
        """
        authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
        super.users=User:ANONYMOUS;User:alice
        listener.name.clients.sasl.enabled.mechanisms=OAUTHBEARER
        listener.name.clients.sasl.oauthbearer.jwks.endpoint.url=%s
        listener.name.clients.sasl.oauthbearer.expected.issuer=%s
        listener.name.clients.sasl.oauthbearer.expected.audience=kafka
        """
            .formatted(provider.keys("ours"), provider.issuer("ours")));
    NODE.start().awaitReady();
    System.setProperty(ALLOWED, provider.tokens("ours") + "," + provider.tokens("theirs"));
  }

  @AfterAll
  static void stop() {
    System.clearProperty(ALLOWED);
    NODE.stop();
    provider.close();
  }

  private static Object[] signedInAt(String issuer) {
    return new Object[] {
      "security.protocol",
      "SASL_PLAINTEXT",
      "sasl.mechanism",
      "OAUTHBEARER",
      "sasl.login.callback.handler.class",
      "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler",
      "sasl.login.refresh.window.factor",
      "0.5",
      "sasl.oauthbearer.token.endpoint.url",
      provider.tokens(issuer),
      "sasl.jaas.config",
      "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required"
          + " clientId=\"alice\" clientSecret=\"x\" scope=\"kafka\";"
    };
  }

  private static Program.Ended python(String token) {
    return Program.ofSystem(
            "/usr/bin/python3",
            "python3",
            Suite.basedir().resolve("clients/python/bearer.py").toString(),
            CLIENTS,
            token)
        .run();
  }

  @Test
  void aClientIsWhomItsTokenNamesAndBringsAnotherInTime() {
    try (Clients clients = new Clients(CLIENTS);
        Producer<String, String> alice = clients.producer(signedInAt("ours"))) {
      // Longer than a token lasts.
      long end = System.nanoTime() + Duration.ofSeconds(8).toNanos();
      while (System.nanoTime() < end) {
        Clients.get(alice.send(new ProducerRecord<>("letters", "hello")));
      }
    }
    assertThat(python(provider.token("ours", "alice")).expectSuccess().lines()).contains("OK");
  }

  @ParameterizedTest
  @CsvSource({"ours, late, no longer valid", "ours, stray, Audience", "theirs, alice, Signature"})
  void aTokenThatIsExpiredOrForeignIsRefused(String issuer, String client, String reason) {
    String token = provider.token(issuer, client);

    assertThat(python(token).out()).contains("invalid_token");
    assertThat(NODE.output())
        .contains("token is refused", reason)
        .doesNotContain(token.substring(token.lastIndexOf('.')));
  }

  @Test
  void aClientOfAnotherProviderIsToldThatItIsRefused() {
    try (Clients clients = new Clients(CLIENTS);
        Producer<String, String> alice = clients.producer(signedInAt("theirs"))) {
      assertThatThrownBy(() -> alice.send(new ProducerRecord<>("letters", "x")).get())
          .hasCauseInstanceOf(SaslAuthenticationException.class);
    }
  }

  @Test
  void aTokenWithoutSignatureIsRefused() {
    assertThat(
            Program.ofSystem(
                    "kcat",
                    "kcat",
                    ("-b "
                            + CLIENTS
                            + " -X security.protocol=sasl_plaintext -X sasl.mechanism=OAUTHBEARER"
                            + " -X enable.sasl.oauthbearer.unsecure.jwt=true"
                            + " -X sasl.oauthbearer.config=principal=alice -L -m 3")
                        .split(" "))
                .run()
                .err())
        .contains("invalid_token");
  }
}
