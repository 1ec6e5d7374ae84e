package io.millrace.cli.cert;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.CommandRun;
import io.millrace.toolkit.cert.Authority;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyStore;
import java.util.List;
import java.util.Map;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Certificates that the command makes, as Kafka reads them and as clients judge them.
class CertCommandsTest {
  @TempDir Path directory;

  private CommandRun create(String... words) {
    String[] line = new String[words.length + 4];
    line[0] = "cert";
    line[1] = "create";
    System.arraycopy(words, 0, line, 2, words.length);
    line[words.length + 2] = "--dir";
    line[words.length + 3] = directory.toString();
    return CommandRun.of(line);
  }

  private KeyStore store(String name) {
    DefaultSslEngineFactory reader = new DefaultSslEngineFactory();
    reader.configure(
        Map.of(
            SslConfigs.SSL_PROTOCOL_CONFIG, "TLSv1.3",
            SslConfigs.SSL_CIPHER_SUITES_CONFIG, List.of(),
            SslConfigs.SSL_ENABLED_PROTOCOLS_CONFIG, List.of("TLSv1.3"),
            SslConfigs.SSL_KEYSTORE_TYPE_CONFIG, "PEM",
            SslConfigs.SSL_KEYSTORE_LOCATION_CONFIG, directory.resolve(name).toString(),
            SslConfigs.SSL_TRUSTSTORE_TYPE_CONFIG, "PEM",
            SslConfigs.SSL_TRUSTSTORE_LOCATION_CONFIG, directory.resolve("ca.pem").toString()));
    return reader.keystore();
  }

  /// A listener with TLS that hangs up after each handshake.
  private int listen(ServerSocket socket, String certificate) throws Exception {
    KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
    keys.init(store(certificate), null);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), null, null);
    Thread.ofVirtual()
        .start(() -> {
          while (!socket.isClosed()) {
            try (SSLSocket client =
                (SSLSocket)
                    context
                        .getSocketFactory()
                        .createSocket(socket.accept(), (InputStream) null, true)) {
              client.startHandshake();
            } catch (IOException _) {
              // The next one.
            }
          }
        });
    return socket.getLocalPort();
  }

  @Test
  void aListenerIsJudgedByItsNamesItsEndAndItsSigner() throws Exception {
    assertThat(create("node1", "127.0.0.1", "node1.example.com").out())
        .contains("the new CA", "node1.pem");
    assertThat(create("node2", "node2.example.com", "--days", "5").out())
        .doesNotContain("the new CA");
    String authority = directory.resolve("ca.pem").toString();
    try (ServerSocket first = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
        ServerSocket second = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
      String good = "127.0.0.1:" + listen(first, "node1.pem");
      String bad = "127.0.0.1:" + listen(second, "node2.pem");

      CommandRun judged = CommandRun.of("cert", "check", good, "--ca", authority);
      assertThat(judged.out()).contains("CN=node1", "in 823 days");
      assertThat(judged.status()).isZero();

      CommandRun refused = CommandRun.of("cert", "check", good, bad, "--json");
      assertThat(refused.status()).isEqualTo(1);
      assertThat(refused.out())
          .contains("\"problems\":[]")
          .contains("it expires in less than 30 days")
          .contains("it is not valid for 127.0.0.1, but for node2.example.com");

      Path other = directory.resolve("other");
      new Authority(other).create("Other");
      assertThat(
              CommandRun.of("cert", "check", good, "--ca", other.resolve("ca.pem").toString())
                  .out())
          .contains("refuse it");
    }
  }

  @Test
  void keysAreForTheirOwnerOnlyAndNeverReplacedUnasked() throws IOException {
    create("client");
    String made = Files.readString(directory.resolve("client.pem"));

    CommandRun again = create("client");

    assertThat(again.status()).isEqualTo(1);
    assertThat(again.err()).contains("--replace");
    assertThat(directory.resolve("client.pem")).hasContent(made);
    assertThat(create("client", "--replace").status()).isZero();
    assertThat(Files.readString(directory.resolve("client.pem"))).isNotEqualTo(made);
    for (String file : new String[] {"client.pem", "ca-key.pem"}) {
      assertThat(
              PosixFilePermissions.toString(Files.getPosixFilePermissions(directory.resolve(file))))
          .isEqualTo("rw-------");
    }
    assertThat(directory).isDirectoryNotContaining("glob:**.p12");
  }

  @ParameterizedTest
  @ValueSource(strings = {"ca", "ca-key", "../x", "a,CN=b", "", ".x"})
  void aNameIsNoPathAndNoOtherName(String name) {
    assertThat(create(name).status()).isEqualTo(2);
    assertThat(directory).isEmptyDirectory();
  }

  @ParameterizedTest
  @ValueSource(strings = {"a,dns:b", "a b", "https://x", "node1:9092,x"})
  void aHostIsOneHost(String host) {
    assertThat(create("node", host).err()).contains("neither a host name nor an address");
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void aPlainListenerIsToldAsThat() throws IOException {
    try (ServerSocket plain = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Thread.ofVirtual()
          .start(() -> {
            try {
              plain.accept().close();
            } catch (IOException _) {
              // Closed by the test.
            }
          });
      assertThat(CommandRun.of("cert", "check", "127.0.0.1:" + plain.getLocalPort()).err())
          .contains("is this a listener with TLS?");
    }
  }

  @Test
  void whatIsNoCertificateIsToldWithoutItsContent() throws IOException {
    Path secret = Files.writeString(directory.resolve("secret"), "sesame");

    assertThat(CommandRun.of("cert", "show", secret.toString()).err())
        .contains("there is no certificate in")
        .doesNotContain("sesame");
  }

  @Test
  void aConfigurationIsJudgedByWhatItAdvertises() throws IOException {
    create("node", "*.example.com", "::1");
    Path file =
        Files.writeString(
            directory.resolve("server.properties"),
            """
            process.roles=broker,controller
            listeners=IN://:9091,OUT://:9092,CONTROLLER://127.0.0.1:9093
            advertised.listeners=IN://[::1]:9091,OUT://a.example.com:9092
            listener.security.protocol.map=IN:SSL,OUT:SASL_SSL,CONTROLLER:PLAINTEXT
            inter.broker.listener.name=IN
            controller.listener.names=CONTROLLER
            log.dirs=%s
            ssl.keystore.type=PEM
            ssl.keystore.location=%s
            """
                .formatted(directory.resolve("data"), directory.resolve("node.pem")));
    CommandRun fitting = CommandRun.of("cert", "check", "-c", file.toString());
    assertThat(fitting.status()).as(fitting.err()).isZero();
    assertThat(fitting.out()).contains("OUT://a.example.com:9092", "in 823 days");

    Files.writeString(file, Files.readString(file).replace("a.example.com", "a.example.org"));
    CommandRun other = CommandRun.of("cert", "check", "-c", file.toString());
    assertThat(other.status()).isEqualTo(1);
    assertThat(other.out()).containsOnlyOnce("it is not valid for a.example.org");
  }
}
