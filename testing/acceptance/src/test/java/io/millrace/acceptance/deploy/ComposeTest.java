package io.millrace.acceptance.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// The shipped compose files under Docker Compose, and the image with the variables of public ones.
@OnlyMillrace
@WithPodman
class ComposeTest {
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

  private static Podman podman;
  private static Path secrets;

  @BeforeAll
  static void createSecrets(Podman shared) throws IOException {
    podman = shared;
    secrets = podman.newVolume();
    Certificates.create(secrets, "DNS:localhost");
    Program.ofSystem("sh", "dash", "-ec", SECRETS).in(secrets).run().expectSuccess();
  }

  static Stream<Named<JsonNode>> publicFiles() throws IOException {
    return read(Suite.basedir().resolve("src/test/resources/compose/public.yaml"))
        .valueStream()
        .map(service -> Named.of(service.get("source").asText(), service));
  }

  @ParameterizedTest
  @MethodSource("publicFiles")
  void aPublicComposeFileRunsUnchanged(JsonNode service) {
    Container node =
        Container.restricted(podman)
            .options("--add-host=" + service.get("service").asText() + ":127.0.0.1")
            .mount(secrets, "/etc/kafka/secrets")
            .mount(secrets, "/etc/kafka/jaas");
    service.get("environment").forEachEntry((key, value) -> node.with(key, value.asText()));

    node.startNode().assertServes(service.get("client").asText());
    if (service.has("healthcheck")) {
      List<String> test = Container.words(service.at("/healthcheck/test"));
      Await.untilAsserted(
          "the health check", () -> node.shell(String.join(" ", test.subList(1, test.size()))));
    }
    node.stop();
  }

  @Test
  void theSingleNodeKeepsItsRecordsInANewContainer() throws IOException {
    Path file = Podman.DISTRIBUTION.resolve("container/compose.yaml");
    up(file);
    onHost("seq 100 | kcat -P -m 30 -b 127.0.0.1:9092 -t orders");
    podman.compose(file, "down");
    up(file);

    assertThat(onHost("kcat -C -e -m 30 -b 127.0.0.1:9092 -t orders").lines().distinct())
        .hasSize(100);
  }

  @Test
  void theClusterServesTheHostAndOtherContainers() throws IOException {
    up(Podman.DISTRIBUTION.resolve("container/compose-cluster.yaml"));
    onHost("seq 100 | kcat -P -m 30 -b 127.0.0.1:9192 -t orders");
    Container client =
        new Container(podman, "--network=millrace-cluster_default")
            .start(Podman.BASE, "sh", "-c", "kcat -C -e -m 30 -b kafka-1:19092 -t orders");

    assertThat(client.awaitSuccess().lines().distinct()).hasSize(100);
    assertThat(onHost("kcat -L -m 30 -b 127.0.0.1:9292 -t orders"))
        .containsPattern("replicas: \\d,\\d,\\d");
  }

  private static void up(Path file) throws IOException {
    JsonNode project = read(file);
    List<String> services =
        project
            .get("services")
            .propertyStream()
            .map(it -> project.get("name").asText() + "-" + it.getKey())
            .toList();
    services.forEach(service -> podman.run("tag", Podman.IMAGE, service));
    podman.compose(file, "up --detach --no-build --pull never");
    // In place of --wait: podman schedules health checks only on a machine with systemd.
    for (String service : services) {
      Await.until(
          service + " is healthy",
          Duration.ofMinutes(2),
          Duration.ofSeconds(1),
          () -> podman.command("healthcheck", "run", service + "-1").run(),
          check -> check.exitCode() == 0);
    }
  }

  private static String onHost(String script) {
    return podman.onHost(Program.ofSystem("sh", "dash", "-ec", script)).run().expectSuccess().out();
  }

  private static JsonNode read(Path file) throws IOException {
    return new YAMLMapper().readTree(file.toFile());
  }
}
