package io.millrace.acceptance.hostile;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.Commands;
import io.millrace.acceptance.harness.FreePorts;
import io.millrace.acceptance.harness.NodeProcess;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Suite;
import io.millrace.acceptance.wire.Connection;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.SaslAuthenticateRequest;
import org.apache.kafka.common.requests.SaslHandshakeRequest;
import org.junit.jupiter.api.Test;

/// Hundreds of connections that do not sign in, at a node with little memory: the clients that have
/// signed in do not notice, and the strangers are gone after their time.
@OnlyMillrace
class StrangersTest {
  private static final int OF_EACH_KIND = 250;

  private static final int TRICKLING = 60;
  private static final Duration BETWEEN_BYTES = Duration.ofMillis(200);

  /// `sasl.server.max.receive.size` is 524,288 where nobody sets it.
  private static final int LARGEST_TOKEN = 524_000;

  private static final int TLS_RECORD = 16_384;
  private static final int GUESSERS = 3;

  /// It tells of each wrong password.
  private static final Logger CLIENT_LOG =
      Logger.getLogger("org.apache.kafka.clients.NetworkClient");

  private final Path certificates = Suite.scratchDirectory("strangers");
  private final List<Integer> ports = FreePorts.choose(2);
  private final List<Connection> strangers = new ArrayList<>();

  private NodeProcess node() {
    Commands.run(List.of("cert", "create", "node", "127.0.0.1", "--dir", certificates.toString()))
        .expectSuccess();
    return LittleMemory.node(
        ",SECURE://127.0.0.1:%d,SIGNED://127.0.0.1:%d".formatted(ports.get(0), ports.get(1)),
        """
        listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,\\
        SECURE:SASL_SSL,SIGNED:SASL_PLAINTEXT
        sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-512
        listener.name.secure.plain.sasl.jaas.config=%1$s
        listener.name.signed.plain.sasl.jaas.config=%1$s
        ssl.keystore.type=PEM
        ssl.keystore.location=%2$s
        """
            .formatted(login("user_alice=\"of-alice\""), certificates.resolve("node.pem")));
  }

  private static String login(String options) {
    return "org.apache.kafka.common.security.plain.PlainLoginModule required " + options + ";";
  }

  private Map<String, Object> client(String password) {
    Map<String, Object> settings = new HashMap<>();
    settings.put("bootstrap.servers", "127.0.0.1:" + ports.get(0));
    settings.put("security.protocol", "SASL_SSL");
    settings.put("sasl.mechanism", "PLAIN");
    settings.put("sasl.jaas.config", login("username=\"alice\" password=\"" + password + "\""));
    settings.put("ssl.truststore.type", "PEM");
    settings.put("ssl.truststore.location", certificates.resolve("ca.pem").toString());
    return settings;
  }

  @Test
  void thoseWhoHaveSignedInAreServed() throws Exception {
    AtomicBoolean over = new AtomicBoolean();
    AtomicInteger guesses = new AtomicInteger();
    List<Thread> guessers = new ArrayList<>();
    Level usual = CLIENT_LOG.getLevel();
    CLIENT_LOG.setLevel(Level.OFF);
    try (NodeProcess node = node().serve();
        Clients known = new Clients("127.0.0.1:" + ports.get(0), client("of-alice"))) {
      try (Neighbours neighbours = new Neighbours(known)) {
        for (int i = 0; i < GUESSERS; i++) {
          guessers.add(Thread.ofPlatform().start(() -> guess(over, guesses)));
        }
        for (int i = 0; i < OF_EACH_KIND; i++) {
          beginHandshake(1);
          beginHandshake(TLS_RECORD - 1);
          sendToken(false);
          sendToken(true);
        }
        for (int i = 0; i < TRICKLING; i++) {
          trickle(ports.get(i % 2));
        }
        sendLongName(3_000);
        sendLongName(LARGEST_TOKEN - 200);
        // Who comes now is served as well.
        assertThat(known.topic("in-the-crowd", 1)).isNotEmpty();
        for (Connection stranger : strangers) {
          awaitEnd(stranger);
        }
        assertThat(neighbours.finish()).isPositive();
        assertThat(guesses).hasPositiveValue();
        assertThat(node.output().lines().filter(line -> line.contains("Failed authentication")))
            .hasSizeLessThan(20);
        LittleMemory.mustBeWell(node);
      } finally {
        over.set(true);
        for (Thread guesser : guessers) {
          guesser.join();
        }
        CLIENT_LOG.setLevel(usual);
      }
    } finally {
      for (Connection stranger : strangers) {
        stranger.close();
      }
      Suite.delete(certificates);
    }
  }

  private Connection stranger(int port) throws IOException {
    Connection connection = new Connection("127.0.0.1:" + port);
    strangers.add(connection);
    return connection;
  }

  /// Announces the largest record of a TLS handshake, and sends a part of it.
  private void beginHandshake(int bytes) throws IOException {
    byte[] record = new byte[5 + bytes];
    ByteBuffer.wrap(record).put((byte) 22).putShort((short) 0x0301).putShort((short) TLS_RECORD);
    ByteBuffer.wrap(record, 5, bytes).put((byte) 1);
    send(stranger(ports.get(0)), record);
  }

  /// Announces 16 KiB of a handshake or a request, and sends a byte of it now and then.
  private void trickle(int port) throws IOException {
    Connection connection = stranger(port);
    byte[] head = port == ports.get(0) ? new byte[] {22, 3, 1, 64, 0, 1} : new byte[] {0, 0, 64, 0};
    Thread.ofVirtual()
        .start(() -> {
          try {
            connection.sendBytes(head);
            while (true) {
              connection.sendBytes(new byte[1]);
              LockSupport.parkNanos(BETWEEN_BYTES.toNanos());
            }
          } catch (IOException _) {
            // Its time is over.
          }
        });
  }

  /// Sends all but the last byte of the largest token.
  private void sendToken(boolean bare) throws IOException {
    Connection connection = stranger(ports.get(1));
    choose(connection, "PLAIN", bare ? 0 : 1);
    byte[] request =
        bare
            ? ByteBuffer.allocate(LARGEST_TOKEN).putInt(LARGEST_TOKEN - 4).array()
            : token(new byte[LARGEST_TOKEN - 100]);
    send(connection, Arrays.copyOf(request, request.length - 1));
  }

  /// Kafka's parser would need more stack for it than a thread has.
  private void sendLongName(int characters) throws IOException {
    Connection connection = stranger(ports.get(1));
    choose(connection, "SCRAM-SHA-512", 1);
    String first = "n,,n=" + "x".repeat(characters) + ",r=nonce";
    send(connection, token(first.getBytes(StandardCharsets.UTF_8)));
  }

  private static void choose(Connection connection, String mechanism, int version)
      throws IOException {
    connection.send(
        new SaslHandshakeRequest.Builder(new SaslHandshakeRequestData().setMechanism(mechanism))
            .build((short) version),
        1);
    connection.receive(ApiKeys.SASL_HANDSHAKE, (short) version, 1);
  }

  private static byte[] token(byte[] token) {
    return Connection.frame(
        new SaslAuthenticateRequest.Builder(new SaslAuthenticateRequestData().setAuthBytes(token))
            .build((short) 2),
        2);
  }

  /// The node may have hung up already, or read no more.
  private static void send(Connection connection, byte[] bytes) {
    Thread.ofVirtual()
        .start(() -> {
          try {
            connection.sendBytes(bytes);
          } catch (IOException _) {
            // That is its right.
          }
        });
  }

  private static void awaitEnd(Connection stranger) throws IOException {
    while (!stranger.isClosedByTheBroker()) {
      // What a TLS alert or a refusal says.
    }
  }

  private void guess(AtomicBoolean over, AtomicInteger guesses) {
    while (!over.get()) {
      try (Admin admin = Admin.create(client("guess-" + guesses))) {
        Clients.get(admin.describeCluster().nodes());
        throw new AssertionError("a wrong password is right");
      } catch (SaslAuthenticationException _) {
        guesses.incrementAndGet();
      }
    }
  }
}
