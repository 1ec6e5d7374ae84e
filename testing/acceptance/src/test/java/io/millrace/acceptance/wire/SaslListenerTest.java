package io.millrace.acceptance.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.Commands;
import io.millrace.acceptance.harness.KafkaTool;
import io.millrace.acceptance.harness.NodeProcess;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// A listener at which clients sign in by SASL, beside one for the node itself. ACLs know them by
/// their names.
@OnlyMillrace
class SaslListenerTest {

  private static final Path DIRECTORY = Suite.scratchDirectory("sasl");
  private static final NodeProcess NODE =
      NodeProcess.withClientListener(DIRECTORY, "SASL_PLAINTEXT");
  private static final String INTERNAL = NODE.address("INTERNAL");
  private static final String CLIENTS = NODE.address("CLIENTS");

  @BeforeAll
  static void start() {
    NODE.with(
        """
        offsets.topic.replication.factor=1
        authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
        super.users=User:ANONYMOUS;User:admin
        listener.name.clients.sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-512
        listener.name.clients.plain.sasl.jaas.config=\
        org.apache.kafka.common.security.plain.PlainLoginModule required user_admin="of-admin";
        connections.max.reauth.ms=3000
        """);
    NODE.start().awaitReady();
    KafkaTool.CONFIGS
        .run(
            "--bootstrap-server",
            INTERNAL,
            "--alter",
            "--add-config",
            "SCRAM-SHA-512=[password=of-bob]",
            "--entity-type",
            "users",
            "--entity-name",
            "bob")
        .expectSuccess();
  }

  @AfterAll
  static void stop() {
    NODE.stop();
  }

  private static Object[] signedInAs(String mechanism, String user, String password) {
    String module = mechanism.equals("PLAIN") ? "plain.PlainLoginModule" : "scram.ScramLoginModule";
    return new Object[] {
      "security.protocol",
      "SASL_PLAINTEXT",
      "sasl.mechanism",
      mechanism,
      "sasl.jaas.config",
      "org.apache.kafka.common.security.%s required username=\"%s\" password=\"%s\";"
          .formatted(module, user, password)
    };
  }

  private static Program kcat(String user, String password, String arguments) {
    return Program.ofSystem(
        "kcat",
        "kcat",
        ("-b %s -X security.protocol=sasl_plaintext -X sasl.mechanism=PLAIN"
                + " -X sasl.username=%s -X sasl.password=%s %s")
            .formatted(CLIENTS, user, password, arguments)
            .split(" "));
  }

  @Test
  void usersDoWhatTheyMayAndSignInAgainInTime() {
    try (Clients clients = new Clients(CLIENTS);
        Producer<String, String> admin =
            clients.producer(signedInAs("PLAIN", "admin", "of-admin"));
        Producer<String, String> bob =
            clients.producer(signedInAs("SCRAM-SHA-512", "bob", "of-bob"))) {
      Clients.get(admin.send(new ProducerRecord<>("letters", "first")));
      assertThatThrownBy(() -> bob.send(new ProducerRecord<>("letters", "refused")).get())
          .hasMessageContaining("Not authorized to access topics");

      KafkaTool.ACLS
          .run(
              "--bootstrap-server",
              INTERNAL,
              "--add",
              "--allow-principal",
              "User:bob",
              "--operation",
              "Write",
              "--topic",
              "letters")
          .expectSuccess();
      Await.untilTrue(
          "bob may write",
          () -> {
            try {
              bob.send(new ProducerRecord<>("letters", "second")).get();
              return true;
            } catch (ExecutionException _) {
              return false;
            }
          });
      // Longer than a session: the clients sign in again meanwhile.
      long end = System.nanoTime() + Duration.ofSeconds(5).toNanos();
      while (System.nanoTime() < end) {
        Clients.get(bob.send(new ProducerRecord<>("letters", "more")));
      }
    }
    assertThat(
            kcat("admin", "of-admin", "-C -t letters -o beginning -c 2 -q")
                .run()
                .expectSuccess()
                .lines())
        .containsExactly("first", "second");
  }

  @Test
  void theLoadGeneratorAuthenticatesAgainInsteadOfLosingItsConnections() throws IOException {
    String options =
        "load --producers 4 --partitions 2 --groups 1 --consumers 2 --rate 20 --warm-up 0 --duration 10 --json";
    List<String> words = new ArrayList<>(List.of(options.split(" ")));
    words.addAll(List.of("-b", CLIENTS));
    Object[] settings = signedInAs("PLAIN", "admin", "of-admin");
    for (int i = 0; i < settings.length; i += 2) {
      words.addAll(List.of("-X", settings[i] + "=" + settings[i + 1]));
    }

    Program.Ended ended = Commands.run(words);

    JsonNode report = new ObjectMapper().readTree(ended.out());
    assertThat(report.at("/check/acknowledged").asLong()).as(ended.err()).isPositive();
    assertThat(report.at("/check/unread").asLong(-1)).isZero();
    // Each of 8 connections would lose a request in each of 3 sessions. A stall may cost a few.
    assertThat(report.at("/result/retries").asLong(-1)).isBetween(0L, 8L);
  }

  @Test
  void aWrongPasswordIsToldAsThat() {
    try (Clients clients = new Clients(CLIENTS);
        Producer<String, String> producer =
            clients.producer(signedInAs("SCRAM-SHA-512", "bob", "guess"))) {
      assertThatThrownBy(() -> producer.send(new ProducerRecord<>("letters", "x")).get())
          .hasCauseInstanceOf(SaslAuthenticationException.class);
    }
    assertThat(NODE.output())
        .contains("Failed authentication with", "SCRAM-SHA-512: Invalid client credentials");
    assertThat(kcat("admin", "guess", "-L -m 3").run().err())
        .contains("Invalid username or password");
  }
}
