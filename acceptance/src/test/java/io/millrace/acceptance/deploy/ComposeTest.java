package io.millrace.acceptance.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.JarOutputStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/// The image's entry point with the variables of compose files.
@OnlyMillrace
class ComposeTest {
  private static final String DATA = "/var/lib/kafka/data";

  /// The files that the public compose files mount, with our own content.
  private static final String SECRETS =
      """
      openssl pkcs12 -export -inkey node.key -in node.crt -passout pass:secret -out kafka.keystore.jks
      cp kafka.keystore.jks kafka01.keystore.jks
      cp kafka.keystore.jks kafka.truststore.jks
      echo secret | tee creds kafka_keystore_creds kafka_ssl_key_creds kafka_truststore_creds
      echo 'KafkaServer { org.apache.kafka.common.security.plain.PlainLoginModule required
        username="admin" password="secret" user_admin="secret"; };' >kafka_server.conf
      """;

  private static Image image;
  private static Network network;
  private static Path secrets;

  private final List<Container> containers = new ArrayList<>();

  @BeforeAll
  static void build() throws IOException {
    image = new Image();
    network = new Network();
    secrets = image.newVolume();
    Certificates.create(secrets, "DNS:localhost");
    Program.ofSystem("sh", "dash", "-ec", SECRETS).in(secrets).run().expectSuccess();
  }

  @AfterEach
  void removeContainers() {
    containers.forEach(Container::close);
  }

  @AfterAll
  static void removeImage() {
    network.close();
    image.close();
  }

  static Stream<Named<JsonNode>> publicFiles() throws IOException {
    return read(Suite.basedir().resolve("src/test/resources/compose/public.yaml"))
        .valueStream()
        .map(service -> Named.of(service.get("source").asText(), service));
  }

  @ParameterizedTest
  @MethodSource("publicFiles")
  void aPublicComposeFileRunsUnchanged(JsonNode service) throws IOException {
    String name = service.get("service").asText();
    Container node =
        container(name, service)
            .mount(secrets, "/etc/kafka/secrets")
            .mount(secrets, "/etc/kafka/jaas");
    network.resolve(name, "127.0.0.1");
    start(node).awaitReady();

    assertServes(node, service.get("client").asText());
    if (service.has("healthcheck")) {
      assertHealthy(node, service);
    }
    node.stop();
  }

  @ParameterizedTest
  @CsvSource({"compose.yaml, kafka, 1", "compose-cluster.yaml, kafka-1, 3"})
  void aShippedComposeFileRuns(String file, String first, int nodes) throws IOException {
    JsonNode services = read(Image.DISTRIBUTION.resolve("container/" + file)).get("services");
    List<Container> created = new ArrayList<>();
    for (var service : services.properties()) {
      created.add(container(service.getKey(), service.getValue()));
    }
    created.forEach(this::start);
    created.forEach(node -> assertHealthy(node.awaitReady(), services.get(first)));

    assertServes(created.getFirst(), "-b " + first + ":19092");
    Await.until(
        "all brokers are listed",
        () -> created.getFirst().shell("kcat -L -m 30 -b 127.0.0.1:9092"),
        metadata -> metadata.contains(nodes + " brokers"));
  }

  @Test
  void anUnconfiguredNodeKeepsItsDataOnTheVolumeOfAnyImage() throws IOException {
    Path volume = image.newVolume();
    Container first =
        start(container("kafka").mount(volume, "/bitnami").with("CLUSTER_ID", "dev-1"));
    assertServes(first.awaitReady(), "-b localhost:9092");
    first.stop();

    Container second = container("kafka").mount(volume.resolve("kafka/data"), "/var/lib/millrace");
    start(second.with("KAFKA_PORT", "tcp://127.0.0.1:9092")).awaitReady();

    String list = " kafka-topics.sh --bootstrap-server localhost:9092 --list";
    assertThat(second.shell(image.entryPoint() + list)).isEqualTo("orders\n");
    assertThat(second.shell(image.entryPoint() + " --version")).startsWith("millrace ");
    assertThat(second.shell("id -u; touch /etc/file 2>&1 || true")).contains("1000", "Read-only");
    assertThat(second.log()).doesNotContain("no effect");
  }

  @Test
  void variablesOverrideAMountedFile() throws IOException {
    Path folder = image.newVolume();
    Files.writeString(folder.resolve("server.properties"), "node.id=7\nnum.partitions=2\n");
    Container node = container("kafka").mount(folder, "/mnt/shared/config");
    start(node.with("KAFKA_NUM_PARTITIONS", "5")).awaitReady();

    assertServes(node, "-b localhost:9092");
    assertThat(node.shell("kcat -L -m 30 -b localhost:9092"))
        .contains("broker 7 ", "with 5 partitions");
  }

  @Test
  void mountedLibrariesAJaasFileAndExtraArgumentsReachTheJvm() throws IOException {
    Path config = image.newVolume();
    Files.copy(secrets.resolve("kafka_server.conf"), config.resolve("kafka_jaas.conf"));
    Path libraries = image.newVolume();
    new JarOutputStream(Files.newOutputStream(libraries.resolve("plugin.jar"))).close();
    Container node =
        container("kafka")
            .mount(config, "/bitnami/kafka/config")
            .mount(libraries, "/opt/kafka/libs")
            .with("EXTRA_ARGS", "-name kafkaServer -loggc -XshowSettings:properties")
            .with("KAFKA_ADVERTISED_LISTENERS", "PLAINTEXT://localhost:9091,USERS://localhost:9092")
            .with(
                "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP", "PLAINTEXT:PLAINTEXT,USERS:SASL_PLAINTEXT")
            .with("KAFKA_SASL_ENABLED_MECHANISMS", "PLAIN");

    assertThat(start(node).awaitReady().log()).contains("/opt/kafka/libs/plugin.jar");
    assertServes(
        node,
        "-b localhost:9092 -X security.protocol=sasl_plaintext -X sasl.mechanism=PLAIN"
            + " -X sasl.username=admin -X sasl.password=secret");
  }

  @Test
  @Tag("long")
  void everyToolStarts() throws IOException {
    Container node = start(container("kafka")).awaitReady();
    for (String tool : node.shell("ls /opt/kafka/bin/*").lines().toList()) {
      assertThat(node.shell(tool + " --help 2>&1 || true"))
          .as(tool)
          .contains("--help")
          .doesNotContain("\tat ");
    }
  }

  private static JsonNode read(Path file) throws IOException {
    return new YAMLMapper().readTree(file.toFile());
  }

  private static Container container(String name) throws IOException {
    return new Container(image, network, network.add(name)).mount(image.newVolume(), DATA);
  }

  private static Container container(String name, JsonNode service) throws IOException {
    Container container = container(name).mount(image.newVolume(), "/tmp");
    service.get("environment").forEachEntry((key, value) -> container.with(key, value.asText()));
    return container;
  }

  private Container start(Container container) {
    containers.add(container.start(List.of(image.entryPoint())));
    return container;
  }

  private static void assertServes(Container node, String client) {
    String kcat = "kcat -m 30 -t orders " + client;
    assertThat(node.shell("echo one | " + kcat + " -P; " + kcat + " -C -c 1")).isEqualTo("one\n");
  }

  private static void assertHealthy(Container node, JsonNode service) {
    List<String> test = Container.words(service.at("/healthcheck/test"));
    // Docker also retries: a broker is briefly not ready after a late heartbeat.
    Await.untilAsserted(
        "the health check", () -> node.shell(String.join(" ", test.subList(1, test.size()))));
  }
}
