package io.millrace.acceptance.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.KafkaTool;
import io.millrace.acceptance.harness.NodeProcess;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// A node whose listeners all have TLS, the controller's too, and demand a certificate of clients.
/// `keytool` and `openssl` make the stores; the node's certificate signs itself and is everybody's.
@OnlyMillrace
class TlsListenerTest {

  private static final String PASSWORD = "secret-of-the-store";
  private static final int RECORDS = 2_000;

  private static final Path DIRECTORY = Suite.scratchDirectory("tls");
  private static final Path STORE = DIRECTORY.resolve("node.p12");
  private static final Path TRUSTED = DIRECTORY.resolve("trusted.pem");
  private static final Path WITH_KEY = DIRECTORY.resolve("with-key.pem");

  private static final NodeProcess NODE =
      new NodeProcess(DIRECTORY).listeners("CLIENTS:SSL", "USERS:SASL_SSL", "CONTROLLER:SSL");
  private static final String BOOTSTRAP = NODE.address("CLIENTS");

  private static final Object[] SECURED = {
    "security.protocol",
    "SSL",
    "ssl.truststore.type",
    "PEM",
    "ssl.truststore.location",
    TRUSTED.toString(),
    "ssl.keystore.type",
    "PKCS12",
    "ssl.keystore.location",
    STORE.toString(),
    "ssl.keystore.password",
    PASSWORD
  };

  @BeforeAll
  static void start() throws IOException {
    makeStore(STORE);
    String export = "pkcs12 -in " + STORE + " -passin pass:" + PASSWORD + " -nodes -out ";
    openssl(export + TRUSTED + " -nokeys").expectSuccess();
    openssl(export + WITH_KEY).expectSuccess();
    NODE.with(
        """
        node.id=1
        inter.broker.listener.name=CLIENTS
        offsets.topic.replication.factor=1
        ssl.keystore.type=PKCS12
        ssl.keystore.location=%s
        ssl.keystore.password=%s
        ssl.truststore.type=PEM
        ssl.truststore.location=%s
        listener.name.clients.ssl.client.auth=required
        listener.name.users.sasl.enabled.mechanisms=PLAIN
        listener.name.users.plain.sasl.jaas.config=\
        org.apache.kafka.common.security.plain.PlainLoginModule required user_alice="of-alice";
        """
            .formatted(STORE, PASSWORD, TRUSTED));
    NODE.start().awaitReady();
  }

  @AfterAll
  static void stop() {
    NODE.stop();
  }

  /// With a new key and a certificate of its own, always under the same names.
  private static void makeStore(Path store) {
    Program.of(
            Path.of(System.getProperty("java.home"), "bin", "keytool"),
            ("-genkeypair -keyalg EC -alias node -dname CN=node -ext san=dns:localhost,ip:127.0.0.1"
                    + " -storetype PKCS12 -storepass "
                    + PASSWORD
                    + " -keystore "
                    + store)
                .split(" "))
        .run()
        .expectSuccess();
  }

  private static Program.Ended openssl(String arguments) {
    return Program.ofSystem("openssl", "openssl", arguments.split(" ")).run();
  }

  private static Program kcat(String arguments) {
    List<String> all = new ArrayList<>(List.of("-b", BOOTSTRAP, "-X", "security.protocol=ssl"));
    all.addAll(List.of("-X", "ssl.ca.location=" + TRUSTED));
    all.addAll(List.of("-X", "ssl.certificate.location=" + WITH_KEY));
    all.addAll(List.of("-X", "ssl.key.location=" + WITH_KEY));
    all.addAll(Arrays.asList(arguments.split(" ")));
    return Program.ofSystem("kcat", "kcat", all.toArray(String[]::new));
  }

  @Test
  void kcatReadsWhatJavaWrites() {
    String value = "x".repeat(5_000);
    try (Clients clients = new Clients(BOOTSTRAP);
        Producer<String, String> producer = clients.producer(SECURED)) {
      for (int i = 0; i < RECORDS; i++) {
        producer.send(new ProducerRecord<>("letters", 0, null, i + value));
      }
    }

    List<String> read = kcat("-C -t letters -o beginning -e -q").run().expectSuccess().lines();

    assertThat(read).hasSize(RECORDS).startsWith("0" + value).endsWith(RECORDS - 1 + value);
  }

  @Test
  void javaReadsWhatKcatWrites() throws IOException {
    Path lines = Files.writeString(DIRECTORY.resolve("lines"), "one\ntwo\n");
    kcat("-P -t answers -p 0").reading(lines).run().expectSuccess();

    try (Clients clients = new Clients(BOOTSTRAP);
        Consumer<String, String> consumer = clients.consumer(SECURED)) {
      consumer.assign(List.of(new TopicPartition("answers", 0)));
      List<String> read = new ArrayList<>();
      Await.untilTrue(
          "both lines are read",
          () -> {
            consumer.poll(Duration.ofMillis(100)).forEach(record -> read.add(record.value()));
            return read.size() >= 2;
          });
      assertThat(read).containsExactly("one", "two");
    }
  }

  @Test
  void usersSignInByPasswordAndNeedNoCertificate() {
    try (Clients clients = new Clients(NODE.address("USERS"));
        Producer<String, String> producer =
            clients.producer(
                "security.protocol",
                "SASL_SSL",
                "sasl.mechanism",
                "PLAIN",
                "sasl.jaas.config",
                "org.apache.kafka.common.security.plain.PlainLoginModule required"
                    + " username=alice password=of-alice;",
                "ssl.truststore.type",
                "PEM",
                "ssl.truststore.location",
                TRUSTED.toString())) {
      Clients.get(producer.send(new ProducerRecord<>("of-users", "signed in")));
    }
  }

  @Test
  void opensslVerifiesTheCertificateOverBothVersions() {
    for (String version : List.of("tls1_2", "tls1_3")) {
      String shown =
          openssl(
                  "s_client -connect %s -%s -CAfile %s -verify_return_error -cert %s -key %s"
                      .formatted(BOOTSTRAP, version, TRUSTED, WITH_KEY, WITH_KEY))
              .out();
      assertThat(shown).as(version).contains("Verify return code: 0 (ok)");
    }
  }

  private static String shownToUsers() {
    return openssl("s_client -connect 127.0.0.1:" + NODE.port("USERS")).out();
  }

  private static Program.Ended useForUsers(Path store) throws IOException {
    StringBuilder settings = new StringBuilder();
    for (int i = 0; i < SECURED.length; i += 2) {
      settings.append(SECURED[i]).append('=').append(SECURED[i + 1]).append('\n');
    }
    return KafkaTool.CONFIGS.run(
        "--bootstrap-server",
        BOOTSTRAP,
        "--command-config",
        Files.writeString(DIRECTORY.resolve("admin.properties"), settings).toString(),
        "--alter",
        "--entity-type",
        "brokers",
        "--entity-name",
        "1",
        "--add-config",
        "listener.name.users.ssl.keystore.location=" + store);
  }

  @Test
  void newConnectionsGetANewCertificateOnceABrokersSettingsNameIt() throws IOException {
    String before = shownToUsers();
    Path store = DIRECTORY.resolve("next.p12");

    useForUsers(store);
    assertThat(shownToUsers()).contains(certificate(before));

    makeStore(store);
    useForUsers(store).expectSuccess();
    Await.untilTrue(
        "the certificate has changed", () -> !shownToUsers().contains(certificate(before)));

    String second = shownToUsers();
    Files.delete(store);
    makeStore(store);
    useForUsers(store).expectSuccess();
    Await.untilTrue(
        "the same file is read again", () -> !shownToUsers().contains(certificate(second)));

    useForUsers(STORE).expectSuccess();
    Await.untilTrue(
        "the first certificate is back", () -> shownToUsers().contains(certificate(before)));
  }

  private static String certificate(String shown) {
    String end = "-----END CERTIFICATE-----";
    return shown.substring(shown.indexOf("-----BEGIN"), shown.indexOf(end) + end.length());
  }

  @Test
  void aClientWithoutTlsOrCertificateIsClosedAndTheLogSaysWhy() {
    Program.ofSystem("kcat", "kcat", "-L", "-b", BOOTSTRAP, "-m", "3").run();
    Await.untilTrue("the log tells of TLS", () -> NODE.output().contains("security.protocol"));

    openssl("s_client -connect " + BOOTSTRAP + " -tls1_2 -CAfile " + TRUSTED);
    Await.untilTrue(
        "the log tells of the certificate",
        () -> NODE.output().contains("Empty client certificate chain"));
  }

  private static Socket say(byte[] bytes) throws IOException {
    Socket socket = new Socket("127.0.0.1", NODE.port("CLIENTS"));
    socket.setSoTimeout(60_000);
    socket.getOutputStream().write(bytes);
    return socket;
  }

  private static void awaitEnd(Socket socket) {
    try {
      socket.getInputStream().readAllBytes();
    } catch (SocketTimeoutException e) {
      throw new AssertionError("the node keeps the connection", e);
    } catch (IOException _) {
      // The node has closed it with bytes of ours unread.
    }
  }

  @Test
  void whoeverDoesNotShakeHandsIsClosedAndTheLogSaysWhatCame() throws IOException {
    byte[] largest = new byte[5 + 0xFFFF];
    System.arraycopy(new byte[] {22, 3, 1, -1, -1}, 0, largest, 0, 5);
    try (Socket http = say("GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.UTF_8));
        Socket plain = say(new byte[] {0, 0, 0, 30, 0, 18, 0, 3, 0, 0, 0, 1});
        Socket oversized = say(largest);
        Socket unfinished = say(new byte[] {22, 3, 1, 2, 0, 1, 0})) {
      List.of(http, plain, oversized, unfinished).forEach(TlsListenerTest::awaitEnd);
    }
    Await.untilTrue("the log tells of all", () -> NODE.output().contains("timed out"));
    assertThat(NODE.output())
        .contains("text that begins with \"GET \"", "a request without encryption");
  }

  @Test
  void aStoreThatCannotBeReadStopsTheStart() {
    Program.Ended ended =
        NODE.command(
                "--set",
                "listeners=CLIENTS://127.0.0.1:0,USERS://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
                "--set",
                "log.dirs=" + DIRECTORY.resolve("other"),
                "--set",
                "ssl.keystore.password=wrong")
            .run();

    assertThat(ended.exitCode()).isNotZero();
    assertThat(ended.err()).contains("cannot use TLS", STORE.toString()).doesNotContain(PASSWORD);
  }
}
