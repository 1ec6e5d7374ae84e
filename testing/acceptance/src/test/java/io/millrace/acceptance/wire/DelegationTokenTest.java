package io.millrace.acceptance.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.KafkaTool;
import io.millrace.acceptance.harness.NodeProcess;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.DelegationTokenExpiredException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.UnsupportedByAuthenticationException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// Delegation tokens from their making to their end, by Kafka's tool: whoever has one is its owner.
@OnlyMillrace
class DelegationTokenTest {

  private static final Path DIRECTORY = Suite.scratchDirectory("tokens");
  private static final NodeProcess NODE =
      NodeProcess.withClientListener(DIRECTORY, "SASL_PLAINTEXT");
  private static final String CLIENTS = NODE.address("CLIENTS");

  private record Token(String id, String hmac) {}

  @BeforeAll
  static void start() throws IOException {
    NODE.with(
        """
        delegation.token.secret.key=known-to-all-nodes
        authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
        super.users=User:ANONYMOUS;User:alice
        listener.name.clients.sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256
        listener.name.clients.plain.sasl.jaas.config=\
        org.apache.kafka.common.security.plain.PlainLoginModule required user_alice="of-alice" \
        user_carol="of-carol";
        """);
    for (String user : List.of("alice", "carol")) {
      Files.writeString(
          settings(user),
          """
          security.protocol=SASL_PLAINTEXT
          sasl.mechanism=PLAIN
          sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required \
          username="%s" password="of-%1$s";
          """
              .formatted(user));
    }
    NODE.start().awaitReady();
  }

  @AfterAll
  static void stop() {
    NODE.stop();
  }

  private static Path settings(String user) {
    return DIRECTORY.resolve(user + ".properties");
  }

  private static Program.Ended tool(String... arguments) {
    return toolOf("alice", arguments);
  }

  private static Program.Ended toolOf(String user, String... arguments) {
    String[] all = new String[arguments.length + 4];
    System.arraycopy(arguments, 0, all, 4, arguments.length);
    all[0] = "--bootstrap-server";
    all[1] = CLIENTS;
    all[2] = "--command-config";
    all[3] = settings(user).toString();
    return KafkaTool.DELEGATION_TOKENS.run(all);
  }

  private static Token create() {
    String row =
        tool("--create", "--max-life-time-period", "-1", "--renewer-principal", "User:bob")
            .expectSuccess()
            .lines()
            .getLast();
    String[] columns = row.trim().split("\\s+", 3);
    return new Token(columns[0], columns[1]);
  }

  private static String described() {
    return tool("--describe", "--owner-principal", "User:alice").expectSuccess().out();
  }

  private static Map<String, Object> signedInBy(Token token) {
    return Map.of(
        "bootstrap.servers",
        CLIENTS,
        "security.protocol",
        "SASL_PLAINTEXT",
        "sasl.mechanism",
        "SCRAM-SHA-256",
        "sasl.jaas.config",
        "org.apache.kafka.common.security.scram.ScramLoginModule required"
            + " username=\"%s\" password=\"%s\" tokenauth=\"true\";"
                .formatted(token.id(), token.hmac()));
  }

  private static void send(Token token) throws Exception {
    Object[] settings =
        signedInBy(token).entrySet().stream()
            .flatMap(entry -> java.util.stream.Stream.of(entry.getKey(), entry.getValue()))
            .toArray();
    try (Clients clients = new Clients(CLIENTS);
        Producer<String, String> producer = clients.producer(settings)) {
      producer.send(new ProducerRecord<>("letters", "hello")).get();
    }
  }

  @Test
  void aTokenActsForItsOwnerUntilItEnds() throws Exception {
    Token token = create();

    send(token);
    assertThat(described()).contains(token.id(), "User:alice");
    tool("--renew", "--renew-time-period", "60000", "--hmac", token.hmac()).expectSuccess();
    send(token);

    tool("--expire", "--expiry-time-period", "-1", "--hmac", token.hmac()).expectSuccess();
    assertThatThrownBy(() -> send(token)).hasCauseInstanceOf(SaslAuthenticationException.class);
    assertThat(described()).doesNotContain(token.id());
  }

  @Test
  void anExpiredTokenIsRefusedBeforeItIsRemoved() {
    Token token = create();
    tool("--expire", "--expiry-time-period", "1", "--hmac", token.hmac()).expectSuccess();

    assertThatThrownBy(() -> send(token))
        .hasCauseInstanceOf(SaslAuthenticationException.class)
        .hasMessageContaining("The delegation token has expired");
    assertThat(tool("--renew", "--renew-time-period", "1", "--hmac", token.hmac()).err())
        .contains(DelegationTokenExpiredException.class.getSimpleName());
  }

  @Test
  void othersNeitherSeeNorMakeNorEndATokenOfAlice() {
    Token token = create();

    assertThat(
            toolOf("carol", "--describe", "--owner-principal", "User:alice").expectSuccess().out())
        .doesNotContain(token.id());
    assertThat(
            toolOf(
                    "carol",
                    "--create",
                    "--max-life-time-period",
                    "-1",
                    "--owner-principal",
                    "User:alice")
                .err())
        .contains("DelegationTokenAuthorizationException");
    assertThat(
            toolOf("carol", "--expire", "--expiry-time-period", "-1", "--hmac", token.hmac()).err())
        .contains("DelegationTokenOwnerMismatchException");
  }

  @Test
  void whoeverSignedInByATokenMakesNoOthers() {
    try (Admin admin = Admin.create(signedInBy(create()))) {
      assertThatThrownBy(() -> admin.createDelegationToken().delegationToken().get())
          .hasCauseInstanceOf(UnsupportedByAuthenticationException.class);
    }
  }
}
