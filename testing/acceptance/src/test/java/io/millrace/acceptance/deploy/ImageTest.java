package io.millrace.acceptance.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.JarOutputStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// The image in place of Apache's, Confluent's and Bitnami's.
@OnlyMillrace
@WithPodman
class ImageTest {
  private static final String LOCAL = "-b localhost:9092";

  private static Podman podman;

  @BeforeAll
  static void use(Podman shared) {
    podman = shared;
  }

  @Test
  void recordsStayOnTheVolumeOfAnyImage() throws IOException {
    Path volume = podman.newVolume();
    Container first =
        container()
            .options("--user=1001", "--read-only-tmpfs=false")
            .mount(volume, "/bitnami")
            .with("CLUSTER_ID", "dev-1")
            .with("KAFKA_LOG_DIR", "/opt/bitnami/kafka/logs")
            .startNode();
    first.assertServes(LOCAL);
    first.stop();
    assertThat(first.log()).contains("KAFKA_LOG_DIR has no effect");

    Container second =
        container()
            .mount(volume.resolve("kafka/data"), "/var/lib/millrace")
            .with("KAFKA_PORT", "tcp://127.0.0.1:9092")
            .startNode();

    assertThat(second.shell("kcat -C -e -m 30 -t orders " + LOCAL)).isEqualTo("one\n");
    assertThat(second.shell("kafka-topics.sh --bootstrap-server localhost:9092 --list"))
        .isEqualTo("orders\n");
    assertThat(second.log()).doesNotContain("no effect", "no persistent volume");
  }

  @Test
  void argumentsAreACommandOrAProgram() {
    assertThat(container().start(Podman.IMAGE, "--version").awaitSuccess()).startsWith("millrace ");
    assertThat(container().start(Podman.IMAGE, "id").awaitSuccess())
        .startsWith("uid=1000(appuser)");
  }

  @Test
  void aDockerfileForApachesImageWorks() throws IOException {
    Path context = podman.newVolume();
    Files.writeString(
        context.resolve("Dockerfile"),
        """
        FROM localhost/millrace
        USER appuser
        RUN touch ~/file /opt/kafka/config/file /etc/kafka/secrets/file && chown appuser:appuser ~/file
        ENV KAFKA_NODE_ID=1 KAFKA_PROCESS_ROLES=controller,broker KAFKA_LOG_DIRS=/tmp/kafka-logs \\
          KAFKA_LISTENERS=PLAINTEXT://localhost:9092,CONTROLLER://0.0.0.0:9093 \\
          KAFKA_CONTROLLER_QUORUM_VOTERS=1@0.0.0.0:9093 KAFKA_CONTROLLER_LISTENER_NAMES=CONTROLLER
        CMD ["/etc/kafka/docker/run"]
        """);
    podman.build("localhost/derived", context, "Dockerfile");
    Container node =
        new Container(podman, "--network=none").start("localhost/derived").awaitReady();

    node.assertServes(LOCAL);
    Await.until(
        "the warning",
        node::log,
        log -> log.contains("/tmp/kafka-logs is on no persistent volume"));
  }

  @Test
  void aReplacedDefaultConfigurationAppliesAndKeepsExistingData() throws IOException {
    Path volume = podman.newVolume();
    Container first = container().mount(volume, "/var/lib/kafka/data").startNode();
    first.assertServes(LOCAL);
    first.stop();
    Path defaults = podman.newVolume();
    Files.writeString(
        defaults.resolve("server.properties"),
        """
        process.roles=broker,controller
        node.id=1
        controller.quorum.voters=1@localhost:9093
        controller.listener.names=CONTROLLER
        listeners=PLAINTEXT://localhost:19092,CONTROLLER://localhost:9093
        log.dirs = /tmp/kraft-combined-logs
        """
            .replace("\n", "\r\n"));

    Container second =
        container()
            .mount(volume, "/var/lib/kafka/data")
            .mount(defaults, "/etc/kafka/docker")
            .startNode();

    assertThat(second.shell("kcat -C -e -m 30 -t orders -b localhost:19092")).isEqualTo("one\n");
    assertThat(second.log()).contains("is used instead of /tmp/kraft-combined-logs.");
  }

  /// Testcontainers runs in a container, where it can find no other engine's socket.
  @Test
  void testcontainersNeedsOnlyTheImageChanged() {
    String java =
        "java $MILLRACE_OPTS -Dapi.version=1.41"
            + " -cp $(printf %s: /jars/* /opt/millrace/lib/{slf4j-api,jackson-annotations}-*)"
            + " /test/KafkaContainers.java ";
    Container test =
        new Container(
                podman,
                "--user=0",
                "--network=host",
                "--volume=" + podman.socket() + ":/podman.sock",
                "--volume=" + Suite.target() + "/clients/testcontainers:/jars:ro",
                "--volume=" + Podman.RESOURCES + ":/test:ro")
            .with("DOCKER_HOST", "unix:///podman.sock")
            .with("TESTCONTAINERS_HOST_OVERRIDE", "127.0.0.1")
            // Both would pull an image.
            .with("TESTCONTAINERS_RYUK_DISABLED", "true")
            .with("TESTCONTAINERS_CHECKS_DISABLE", "true")
            .start(Podman.IMAGE, "bash", "-c", java + Podman.IMAGE);

    assertThat(test.awaitSuccess().lines()).containsExactly("apache", "confluent");
  }

  @Test
  void variablesOverrideAMountedFile() throws IOException {
    Path folder = podman.newVolume();
    Files.writeString(folder.resolve("server.properties"), "node.id=7\nnum.partitions=2\n");
    Container node =
        container()
            .mount(folder, "/mnt/shared/config")
            .with("KAFKA_NUM_PARTITIONS", "5")
            .startNode();

    node.assertServes(LOCAL);
    assertThat(node.shell("kcat -L -m 30 " + LOCAL)).contains("broker 7 ", "with 5 partitions");
    Await.until("the warning", node::log, log -> log.contains("an anonymous volume"));
  }

  @Test
  void bitnamisCommandsSetTheNodeIdAndTheVoters() {
    String scripts = "/opt/bitnami/scripts/kafka/";
    Container node =
        container()
            .options("--entrypoint=" + scripts + "entrypoint.sh")
            .with("POD", "kafka-4")
            .with("KAFKA_NODE_ID_COMMAND", "echo ${POD##*-}")
            .with("KAFKA_CONTROLLER_QUORUM_VOTERS_COMMAND", "echo 4@127.0.0.1:9093")
            .start(Podman.IMAGE, scripts + "run.sh")
            .awaitReady();

    assertThat(node.shell("millrace config describe broker 4 --all")).contains("4@127.0.0.1:9093");
  }

  @Test
  void mountedLibrariesAJaasFileAndExtraArgumentsReachTheJvm() throws IOException {
    Path config = podman.newVolume();
    Files.writeString(config.resolve("options"), "-Dfrom.file=yes\n");
    Files.writeString(
        config.resolve("kafka_jaas.conf"),
        "KafkaServer { org.apache.kafka.common.security.plain.PlainLoginModule required user_admin=secret; };");
    Path libraries = podman.newVolume();
    new JarOutputStream(Files.newOutputStream(libraries.resolve("plugin.jar"))).close();
    Container node =
        container()
            .mount(config, "/config")
            .mount(libraries, "/opt/kafka/libs")
            .with("KAFKA_MOUNTED_CONF_DIR", "/config")
            .with("KAFKA_OPTS_FILE", "/config/options")
            .with("EXTRA_ARGS", "-name kafkaServer -loggc -XshowSettings:properties")
            .with("KAFKA_ADVERTISED_LISTENERS", "PLAINTEXT://localhost:9091,USERS://localhost:9092")
            .with(
                "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP", "PLAINTEXT:PLAINTEXT,USERS:SASL_PLAINTEXT")
            .with("KAFKA_SASL_ENABLED_MECHANISMS", "PLAIN")
            .startNode();

    assertThat(node.log()).contains("/opt/kafka/libs/plugin.jar", "from.file = yes");
    node.assertServes(
        LOCAL
            + " -X security.protocol=sasl_plaintext -X sasl.mechanism=PLAIN"
            + " -X sasl.username=admin -X sasl.password=secret");
  }

  @Test
  void everyToolStarts() {
    Container node = container().startNode();
    for (String tool : node.shell("ls /opt/kafka/bin/*").lines().toList()) {
      assertThat(node.shell(tool + " --help 2>&1 || true"))
          .as(tool)
          .contains("--help")
          .doesNotContain("\tat ");
    }
  }

  private static Container container() {
    return Container.restricted(podman);
  }
}
