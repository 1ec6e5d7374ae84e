package io.millrace.cli.environment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.JaasContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KafkaEnvironmentTest {
  @TempDir Path root;

  private KafkaEnvironment read(String... assignments) {
    Map<String, String> variables = new HashMap<>();
    for (String assignment : assignments) {
      String[] pair = assignment.split("=", 2);
      variables.put(pair[0], pair[1]);
    }
    return KafkaEnvironment.read(variables, Map.of(), root);
  }

  private Path write(String name, String text) throws IOException {
    Files.createDirectories(root.resolve(name).getParent());
    return Files.writeString(root.resolve(name), text);
  }

  @ParameterizedTest
  @CsvSource({
    "KAFKA_LOG_DIRS, log.dirs",
    "KAFKA_CFG_LOG_DIRS, log.dirs",
    "KAFKA_AUDIT_LOG_FILE, audit.log.file",
    "KAFKA_A__B___C, a_b-c",
    "KAFKA_SASL_KERBEROS_SERVICE_NAME, sasl.kerberos.service.name",
    "KAFKA_LISTENER_NAME_SASL_SSL_CLIENT_AUTH, listener.name.sasl.ssl.client.auth",
    "KAFKA_LISTENER_NAME_SASL_SSL_SSL_CLIENT_AUTH, listener.name.sasl_ssl.ssl.client.auth",
    "KAFKA_LISTENER_NAME_SASL_SCRAM_SHA_512_SASL_JAAS_CONFIG, listener.name.sasl.scram-sha-512.sasl.jaas.config"
  })
  void aVariableNamesASetting(String variable, String key) {
    assertThat(
            read(
                    "KAFKA_LISTENERS=SASL://:1,SASL_SSL://:2",
                    "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=SASL_SSL:PLAINTEXT",
                    variable + "=x")
                .properties())
        .hasSize(3)
        .containsEntry(key, "x");
  }

  @ParameterizedTest
  @CsvSource({
    "KAFKA_CFG_NODE_ID, none, log.dirs, volume",
    "KAFKA_CFG_NODE_ID, logs, log.dir, logs",
    "KAFKA_NODE_ID, none, log.dir, logs",
    "KAFKA_NODE_ID, volume, log.dirs, volume"
  })
  void logDirFollowsTheImageAndExistingData(
      String variable, String formatted, String key, String used) throws IOException {
    write(formatted + "/meta.properties", "");
    KafkaEnvironment environment =
        read(
            variable + "=1",
            "KAFKA_LOG_DIR=" + root.resolve("logs"),
            "MILLRACE_DATA_DIR=" + root.resolve("volume"));
    assertThat(environment.properties())
        .isEqualTo(Map.of("node.id", "1", key, root.resolve(used).toString()));
  }

  @ParameterizedTest
  @CsvSource({
    "KAFKA_LOG_DIR=/logs, log.dirs, /volume",
    "KAFKA_LOG_DIR=/volume/1, log.dir, /volume/1",
    "KAFKA_LOG_DIR=, log.dirs, /volume",
    "KAFKA_LOG_DIRS=, log.dirs, /volume"
  })
  void newDataGoesToConfluentsVolume(String variable, String key, String used) throws IOException {
    write(
        "proc/self/mountinfo",
        "1 0 0:1 / / rw - overlay overlay rw\n2 1 8:1 /kafka /volume rw - ext4 /dev/sda1 rw");
    assertThat(read(variable, "MILLRACE_DATA_DIR=/volume").properties())
        .isEqualTo(Map.of(key, used));
  }

  @ParameterizedTest
  @CsvSource({"none, named", "default, default"})
  void bitnamisLogsDirsAppliesUnlessTheDefaultHasData(String formatted, String used)
      throws IOException {
    write(formatted + "/meta.properties", "");
    KafkaEnvironment environment =
        read(
            "BITNAMI_DEBUG=true",
            "KAFKA_LOGS_DIRS=" + root.resolve("named"),
            "MILLRACE_DATA_DIR=" + root.resolve("default"));
    assertThat(environment.properties())
        .isEqualTo(Map.of("log.dirs", root.resolve(used).toString()));
  }

  @Test
  void bitnamisFormerNamesApplyOnlyBesideItsVariables() {
    KafkaEnvironment environment =
        read(
            "KAFKA_CFG_NODE_ID=1",
            "KAFKA_MAX_MESSAGE_BYTES=5",
            "KAFKA_BROKER_USER=a",
            "KAFKA_BROKER_PASSWORD=b");
    assertThat(environment.properties()).containsEntry("message.max.bytes", "5");
    assertThat(environment.users()).contains(new ScramUser("SCRAM-SHA-512", "a", "b"));
    assertThat(read("KAFKA_MAX_MESSAGE_BYTES=5").properties())
        .containsOnlyKeys("max.message.bytes");
  }

  @Test
  void bitnamisUsersDoNotHideAMountedJaasFile() throws IOException {
    write("bitnami/kafka/config/kafka_jaas.conf", "");
    KafkaEnvironment environment =
        read("KAFKA_CFG_LISTENERS=SASL_PLAINTEXT://:1", "KAFKA_CLIENT_PASSWORDS=b");
    assertThat(environment.properties()).containsOnlyKeys("listeners", "sasl.enabled.mechanisms");
    assertThat(environment.users()).hasSize(2);
  }

  @Test
  void bitnamisSpellingWins() {
    assertThat(
            read(
                    "KAFKA_BROKER_ID=1",
                    "KAFKA_CFG_BROKER_ID=2",
                    "KAFKA_CFG_NODE_ID=2",
                    "KAFKA_NODE_ID=1")
                .properties())
        .isEqualTo(Map.of("broker.id", "2", "node.id", "2"));
  }

  @Test
  void serviceLinksAndJvmOptionsAreNoSettings() {
    KafkaEnvironment environment =
        read(
            "KAFKA_PORT=tcp://127.0.0.1:9092",
            "KAFKA_PORT_9092_TCP_ADDR=127.0.0.1",
            "KAFKA_UI_SERVICE_HOST=127.0.0.1",
            "KAFKA_SERVICE_PORT_TCP_CLIENT=9092",
            "KAFKA_OPTS=-Da=b",
            "KAFKA_JMX_PORT=9101",
            "KAFKA_LOG4J_OPTS=-Da=b");
    assertThat(environment.properties()).isEmpty();
    assertThat(environment.warnings()).singleElement().asString().endsWith(": KAFKA_LOG4J_OPTS");
  }

  @ParameterizedTest
  @CsvSource({"KAFKA_LOG4J_OPTS", "LOG_DIR", "EXTRA_ARGS", "BROKER_ID_COMMAND", "KAFKA_DATA_DIR"})
  void anUnsupportedVariableIsNamedWithAndWithoutFromEnv(String name) {
    assertThat(read(name + "=1").warnings())
        .isEqualTo(KafkaEnvironment.unusedWarning(Map.of(name, "1")))
        .singleElement()
        .asString()
        .endsWith(": " + name);
    assertThat(read(name + "=").warnings()).isEmpty();
  }

  @Test
  void theWarningHasNamesButNoValues() {
    assertThat(KafkaEnvironment.unusedWarning(Map.of("KAFKA_HOME", "/opt", "PATH", "/bin")))
        .isEmpty();
    assertThat(
            KafkaEnvironment.unusedWarning(
                Map.of("KAFKA_OPTS", "x", "KAFKA_SSL_KEY_PASSWORD", "x")))
        .singleElement()
        .asString()
        .endsWith(": KAFKA_OPTS, KAFKA_SSL_KEY_PASSWORD");
  }

  @Test
  void anAgentThatIsNotLoadedIsNamed() {
    String agent = "-javaagent:jolokia.jar=password=secret";
    assertThat(KafkaEnvironment.unusedWarning(Map.of("KAFKA_OPTS", "-Da=b " + agent)))
        .anyMatch(it -> it.startsWith("-javaagent:jolokia.jar in KAFKA_OPTS is not loaded"))
        .noneMatch(it -> it.contains("secret"));
    assertThat(KafkaEnvironment.unusedWarning(Map.of("KAFKA_OPTS", agent, "MILLRACE_OPTS", agent)))
        .noneMatch(it -> it.contains("not loaded"));
    assertThat(read("KAFKA_OPTS=" + agent).warnings()).isEmpty();
    assertThat(read("EXTRA_ARGS=" + agent).warnings()).anyMatch(it -> it.contains("not loaded"));
  }

  @Test
  void valuesHaveTheEscapesOfAPropertiesFile() {
    assertThat(read("KAFKA_A=one \\\n  two\\nthree\nfür\n").properties())
        .isEqualTo(Map.of("a", "one two\nthree\nfür"));
    assertThatThrownBy(() -> read("KAFKA_A=c:\\users")).hasMessageContaining("KAFKA_A");
  }

  @Test
  void listenersFollowTheAdvertisedOnes() {
    assertThat(read("KAFKA_ADVERTISED_LISTENERS=A://kafka:1,B://[::1]:2").properties())
        .containsEntry("listeners", "A://0.0.0.0:1,B://0.0.0.0:2");
  }

  @Test
  void passwordsComeFromTheSecretsFolder() throws IOException {
    write("etc/kafka/secrets/creds", "\uFEFFa\\b\r\n");
    assertThat(read("KAFKA_SSL_KEY_CREDENTIALS=creds").properties())
        .isEqualTo(Map.of("ssl.key.password", "a\\b"));
    assertThatThrownBy(() -> read("KAFKA_SSL_KEY_CREDENTIALS=absent"))
        .hasMessageContainingAll("KAFKA_SSL_KEY_CREDENTIALS", "secrets/absent");
  }

  @Test
  void onlyANodeWithoutDataGetsTheDefaultClusterId() throws IOException {
    var settings = Map.of("log.dirs", root.resolve("a") + ", " + root.resolve("b"));
    assertThat(KafkaEnvironment.defaultClusterId(settings)).isPresent();
    write("b/meta.properties", "");
    assertThat(KafkaEnvironment.defaultClusterId(settings)).isEmpty();
  }

  @Test
  void bitnamisUsersAreAcceptedOnlyOnTheirListeners() throws IOException {
    KafkaEnvironment environment =
        read(
            "KAFKA_CFG_LISTENERS=SASL_PLAINTEXT://:1",
            "KAFKA_CFG_CONTROLLER_LISTENER_NAMES=QUORUM",
            "KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP=QUORUM:SASL_PLAINTEXT",
            "KAFKA_CONTROLLER_PASSWORD=c",
            "KAFKA_CLIENT_USERS=a@example.com",
            "KAFKA_CLIENT_PASSWORDS_FILE=" + write("passwords", "p\"\\q\n"));

    assertThat(plainOptions(environment, "sasl_plaintext"))
        .isEqualTo(Map.of("user_a@example.com", "p\"\\q"));
    assertThat(plainOptions(environment, "quorum"))
        .containsOnlyKeys("username", "password", "user_controller_user");
    assertThat(environment.users())
        .hasSize(2)
        .contains(new ScramUser("SCRAM-SHA-512", "a@example.com", "p\"\\q"));
    assertThatThrownBy(() -> read("KAFKA_CLIENT_USERS=a")).hasMessageContaining("PASSWORDS");
  }

  private static Map<String, ?> plainOptions(KafkaEnvironment environment, String listener) {
    String jaas =
        environment.properties().get("listener.name." + listener + ".plain.sasl.jaas.config");
    return JaasContext.loadClientContext(Map.of("sasl.jaas.config", new Password(jaas)))
        .configurationEntries()
        .getFirst()
        .getOptions();
  }

  @Test
  void bitnamisTlsRequiresClientCertificatesByDefault() throws IOException {
    write("bitnami/kafka/config/certs/kafka.keystore.key", "key");
    write("opt/bitnami/kafka/config/certs/kafka.keystore.pem", "chain");
    assertThat(read("KAFKA_CFG_LISTENERS=SSL://:1", "KAFKA_TLS_TYPE=PEM").properties())
        .containsEntry("ssl.client.auth", "required")
        .containsEntry("ssl.keystore.key", "key")
        .containsEntry("ssl.keystore.certificate.chain", "chain");
    assertThat(read("KAFKA_LISTENERS=SSL://:1").properties()).containsOnlyKeys("listeners");
  }
}
