package io.millrace.acceptance.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.FreePorts;
import io.millrace.acceptance.harness.NodeProcess;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Software;
import io.millrace.acceptance.harness.Suite;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLSocket;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// Apache Kafka and Millrace run the same listeners on the same JDK, and `openssl s_client` tries
/// the same handshakes with both. The client is not Java, so it can offer what the JDK disables.
class TlsParityTest {

  private static final Path DIRECTORY = Suite.scratchDirectory("tls-parity");

  /// Arguments of `openssl req -newkey`.
  private static final Map<String, String> KEYS =
      Map.of(
          "rsa", "rsa:2048",
          "pss", "rsa-pss -pkeyopt rsa_keygen_bits:2048",
          "p256", "ec -pkeyopt ec_paramgen_curve:P-256",
          "p384", "ec -pkeyopt ec_paramgen_curve:P-384",
          "p521", "ec -pkeyopt ec_paramgen_curve:P-521",
          "ed25519", "ed25519",
          "ed448", "ed448");

  /// A listener's key and settings, then its clients: `+` is served, `-` is rejected, and `?`
  /// depends on the JDK, so the brokers only have to agree.
  private static final String TABLE =
      """
      rsa
        + -tls1_3
        + -tls1_2
        - -tls1_1
        + -tls1_3 -ciphersuites TLS_CHACHA20_POLY1305_SHA256
        - -tls1_3 -ciphersuites TLS_AES_128_CCM_SHA256
        + -tls1_3 -groups X448
        + -tls1_3 -groups P-521
        + -tls1_3 -groups P-384:P-256
        ? -tls1_3 -groups ffdhe2048
        - -tls1_2 -cipher AES128-GCM-SHA256
        + -tls1_2 -cipher ECDHE-RSA-AES256-SHA384
        ? -tls1_2 -cipher DHE-RSA-AES128-GCM-SHA256
        ? -tls1_2 -sigalgs RSA+SHA1
      rsa ssl.cipher.suites=TLS_AES_256_GCM_SHA384
        + -tls1_3
        - -tls1_3 -ciphersuites TLS_AES_128_GCM_SHA256
        - -tls1_2
      rsa ssl.cipher.suites=TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA256,TLS_RSA_WITH_AES_128_GCM_SHA256
        + -tls1_2
        - -tls1_3
        - -tls1_2 -cipher AES128-GCM-SHA256
      rsa ssl.enabled.protocols=TLSv1,TLSv1.3
        + -tls1_3
        - -tls1_2
        - -tls1
      rsa ssl.enabled.protocols=TLSv1.2 ssl.protocol=TLSv1.2
        + -tls1_2
        - -tls1_3
      rsa ssl.provider=SunJSSE ssl.secure.random.implementation=DRBG
        + -tls1_3
      p256 ssl.keymanager.algorithm=PKIX
        + -tls1_3
        + -tls1_2
      p384
        + -tls1_3
      p521
        + -tls1_3
        + -tls1_2
      pss
        + -tls1_3
        ? -tls1_2
      ed25519
        + -tls1_3
        + -tls1_2
      ed448
        ? -tls1_3
        + -tls1_3 -sigalgs ed448
      p256 ssl.client.auth=required
        - -tls1_3
        - -tls1_2
        + -tls1_3 -cert rsa.pem
        + -tls1_3 -cert pss.pem
        + -tls1_3 -cert p521.pem
        + -tls1_3 -cert ed25519.pem
        ? -tls1_2 -cert ed448.pem
        - -tls1_3 -cert untrusted.pem
      p256 ssl.client.auth=requested
        + -tls1_3
        + -tls1_3 -cert ed25519.pem
        - -tls1_3 -cert untrusted.pem
      """;

  private static final List<List<String>> LISTENERS =
      Arrays.stream(TABLE.split("\n(?! )"))
          .map(block -> block.lines().map(String::strip).toList())
          .toList();

  /// ApiVersions with the correlation id `PING`. The response to an unknown version is all ASCII.
  private static final byte[] REQUEST = {0, 0, 0, 11, 0, 18, 0, 99, 'P', 'I', 'N', 'G', 0, 0, 0};

  @BeforeAll
  static void createKeys() throws IOException {
    StringBuilder trusted = new StringBuilder();
    for (var key : KEYS.entrySet()) {
      trusted.append(createKey(key.getKey(), key.getValue()));
    }
    Files.writeString(DIRECTORY.resolve("trusted.pem"), trusted);
    createKey("untrusted", "ed25519");
  }

  /// @return the self-signed certificate
  private static String createKey(String name, String type) throws IOException {
    String certificate =
        openssl(
                "req -x509 -nodes -subj /CN=%1$s -keyout %1$s.pem -newkey %2$s"
                    .formatted(name, type))
            .run()
            .expectSuccess()
            .out();
    Files.writeString(DIRECTORY.resolve(name + ".pem"), certificate, StandardOpenOption.APPEND);
    openssl("pkcs12 -export -in %1$s.pem -out %1$s.p12 -passout pass:secret".formatted(name))
        .run()
        .expectSuccess();
    return certificate;
  }

  private static Program openssl(String arguments) {
    return Program.ofSystem("openssl", "openssl", arguments.split(" ")).in(DIRECTORY);
  }

  @Test
  void bothBrokersAcceptTheSameHandshakes() throws IOException {
    Map<String, Boolean> millrace = outcomes(Software.MILLRACE);
    assertThat(millrace).containsExactlyEntriesOf(outcomes(Software.KAFKA));
    assertThat(millrace.entrySet())
        .noneMatch(row -> row.getKey().startsWith(row.getValue() ? "-" : "+"));
  }

  private static Map<String, Boolean> outcomes(Software software) throws IOException {
    Map<String, Boolean> outcomes = new LinkedHashMap<>();
    try (NodeProcess node = NodeProcess.single(1)) {
      List<Integer> ports = FreePorts.choose(LISTENERS.size());
      configure(node, ports).formattedByKafka().serve(software);
      for (int i = 0; i < LISTENERS.size(); i++) {
        List<String> rows = LISTENERS.get(i);
        for (String row : rows.subList(1, rows.size())) {
          outcomes.put(row + " at " + rows.getFirst(), isServed(ports.get(i), row.substring(2)));
        }
      }
      assertThatThrownBy(() -> requestAfterRenegotiation(ports.getFirst()))
          .as("%s rejects renegotiation", software)
          .isInstanceOf(IOException.class);
      if (software == Software.MILLRACE) {
        assertThat(node.output())
            .contains("Listener L0 uses BoringSSL", "Listener L1 uses the JDK's TLS provider");
      }
    }
    return outcomes;
  }

  private static NodeProcess configure(NodeProcess node, List<Integer> ports) {
    StringBuilder listeners = new StringBuilder("PLAINTEXT://" + node.bootstrap());
    StringBuilder protocols = new StringBuilder("PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT");
    for (int i = 0; i < LISTENERS.size(); i++) {
      listeners.append(",L%d://127.0.0.1:%d".formatted(i, ports.get(i)));
      protocols.append(",L%d:SSL".formatted(i));
      String prefix = "listener.name.l" + i + ".";
      String[] words = LISTENERS.get(i).getFirst().split("[ =]", -1);
      node.with(prefix + "ssl.keystore.location", DIRECTORY.resolve(words[0] + ".p12").toString());
      for (int word = 1; word < words.length; word += 2) {
        node.with(prefix + words[word], words[word + 1]);
      }
    }
    return node.with("listeners", listeners + ",CONTROLLER://" + node.controller())
        .with("advertised.listeners", listeners.toString())
        .with("listener.security.protocol.map", protocols.toString())
        .with("num.network.threads", "1")
        .with("ssl.keystore.type", "PKCS12")
        .with("ssl.keystore.password", "secret")
        .with("ssl.truststore.type", "PEM")
        .with("ssl.truststore.location", DIRECTORY.resolve("trusted.pem").toString());
  }

  /// A TLS 1.3 client learns of a rejected certificate only after its handshake, so only a response
  /// shows that it was accepted.
  private static boolean isServed(int port, String options) throws IOException {
    Path request = Files.write(DIRECTORY.resolve("request"), REQUEST);
    String command = "s_client -quiet -cipher ALL:@SECLEVEL=0 -connect 127.0.0.1:" + port;
    try (Program.Running client = openssl(command + " " + options).reading(request).start()) {
      Await.untilTrue(
          "a response or an error", () -> !client.isAlive() || client.out().contains("PING"));
      return client.out().contains("PING");
    }
  }

  private static void requestAfterRenegotiation(int port) throws IOException {
    try (var factory = new DefaultSslEngineFactory()) {
      factory.configure(
          new ConfigDef()
              .withClientSslSupport()
              .parse(
                  Map.of(
                      "ssl.protocol", "TLSv1.2",
                      "ssl.truststore.type", "PEM",
                      "ssl.truststore.location", DIRECTORY.resolve("trusted.pem").toString())));
      try (var socket =
          (SSLSocket) factory.sslContext().getSocketFactory().createSocket("127.0.0.1", port)) {
        socket.setSoTimeout(60_000);
        assertThat(socket.getSession().getProtocol()).isEqualTo("TLSv1.2");
        socket.startHandshake();
        socket.getOutputStream().write(REQUEST);
        new DataInputStream(socket.getInputStream()).readInt();
      }
    }
  }
}
