package io.millrace.acceptance.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Program;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What the chart renders and rejects. `HelmTest` runs its pods.
@OnlyMillrace
class ChartTest {
  static final Path CHART = Podman.DISTRIBUTION.resolve("helm/millrace");

  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          broker: {replicas: 3} | 'broker'
          controllers: {replicas: 2} | replicas
          brokers: {replicas: 1} | exceeds
          console: {enabled: true} | requires tls
          external: {enabled: true} | requires auth
          external: {enabled: true, allowUnauthenticated: true, loadBalancerSourceRanges: [10.0.0.0/8]} | type LoadBalancer
          tiering: {store: "file:/tmp/cold"} | all brokers share
          config: {tier.store: "file:/var/lib/kafka/data/cold"} | all brokers share
          config: {log.dirs: /tmp} | manages log.dirs
          config: {log.retention.ms: 9223372036854775807} | quote the value of log.retention.ms
          podLabels: {app.kubernetes.io/name: other} | manages app.kubernetes.io/name
          {probe: {enabled: true}, auth: {secretName: s}} | probe.secretName
          image: {digest: latest} | digest
          """)
  void unsafeValuesAreRejected(String values, String reason) throws IOException {
    Program.Ended ended = template(values);
    assertThat(ended.exitCode()).isOne();
    assertThat(ended.err()).contains(reason);
  }

  @Test
  void aClusterNeedsUsersByDefault() throws IOException {
    Path values = directory.resolve("values.yaml");

    assertThat(helmTemplate(Files.writeString(values, "{}")).err())
        .contains("set auth.secretName", "auth.allowUnauthenticated=true");
    helmTemplate(Files.writeString(values, "auth: {secretName: users}")).expectSuccess();
  }

  @Test
  void valuesOfAFileAreNotDistorted() throws IOException {
    assertThat(
            template("{image: {tag: 20261230}, auth: {secretName: s, superUsers: [a, 'User:b']}}")
                .out())
        .contains("millrace:20261230", "super.users=User:millrace;User:a;User:b\n");
  }

  @Test
  void theProbeGetsTheClientListenerAndNoKeyOfTheNodes() throws IOException {
    assertThat(render("{}")).doesNotContainKey("Deployment/kafka-probe");
    assertThat(render("probe: {enabled: true}")).containsKey("Deployment/kafka-probe");

    var secured =
        render(
            "{probe: {enabled: true, secretName: own}, tls: {secretName: t}, auth: {secretName: users}}");

    assertThat(secured.get("Deployment/kafka-probe").toString())
        .contains(
            ":9092,kafka-broker-2.", "security.protocol=SASL_SSL", "\"own\"", "\"key\":\"ca.crt\"")
        .doesNotContain("users");
  }

  @Test
  void aClusterWithUsersGetsABackupKeyUnlessItHasOne() throws IOException {
    String users = "auth: {secretName: users}\n";
    var resources = render(users);

    byte[] key = resources.get("Secret/kafka-backup-key").at("/data/backup.keys").binaryValue();
    assertThat(new String(key, StandardCharsets.UTF_8)).matches("[A-Za-z0-9+/]{43}=\n");
    assertThat(resources.get("ConfigMap/kafka-nodes").toString())
        .contains("backup.key.file=/mnt/backup-key/backup.keys");
    assertThat(resources.get("StatefulSet/kafka-broker").toString())
        .contains("/mnt/backup-key", "kafka-backup-key");
    assertThat(render(users + "backup: {secretName: former}").toString())
        .contains("/mnt/backup-key", "former")
        .doesNotContain("kafka-backup-key");
    assertThat(render(users + "config: {backup.key.file: /own}").toString())
        .doesNotContain("backup-key");
  }

  @Test
  void theDefaultTagIsTheChartsAppVersion() throws IOException {
    JsonNode chart = new YAMLMapper().readTree(CHART.resolve("Chart.yaml").toFile());
    assertThat(template("{}").out())
        .contains("\"millrace:" + chart.get("appVersion").asText() + "\"");
  }

  @Test
  void platformValuesReachThePodsAndServices() throws IOException {
    String digest = "sha256:" + "0".repeat(64);
    var resources =
        render(
            """
            image: {digest: "%s"}
            podLabels: {team: "1"}
            priorityClassName: high
            initContainers: [{name: plugins}]
            extraContainers: [{name: agent}]
            extraEnvFrom: [{secretRef: {name: more}}]
            topologySpreadConstraints: [{topologyKey: room}]
            external: {enabled: true, allowUnauthenticated: true, type: LoadBalancer, host: "k{id}",
              loadBalancerSourceRanges: [10.0.0.0/8]}
            """
                .formatted(digest));

    JsonNode pod = resources.get("StatefulSet/kafka-broker").at("/spec/template");
    Map.of(
            "/metadata/labels/team", "1",
            "/spec/priorityClassName", "high",
            "/spec/initContainers/0/name", "plugins",
            "/spec/containers/0/image", "millrace@" + digest,
            "/spec/containers/0/envFrom/0/secretRef/name", "more",
            "/spec/containers/1/name", "agent",
            "/spec/topologySpreadConstraints/0/topologyKey", "room")
        .forEach((path, value) -> assertThat(pod.at(path).textValue()).as(path).isEqualTo(value));
    assertThat(
            resources
                .get("Service/kafka-external-2")
                .at("/spec/loadBalancerSourceRanges/0")
                .asText())
        .isEqualTo("10.0.0.0/8");
  }

  @Test
  void credentialsInConfigAreOnlyInASecret() throws IOException {
    var resources =
        render(
            """
            config:
              ssl.key.password: hunter2
              listener.name.client.plain.sasl.jaas.config: "a\\nhunter2"
              export.elastic.api.key: hunter2
              export.otlp.headers: Authorization=hunter2
              export.otlp.url: https://user:hunter2@collector.example
              metrics.bearer.auth.token: hunter2
              export.elastic.url: https://user:a/hunter2@search.example
              rsm.config.encryption.key: hunter2
              rsm.config.endpoint: https://store.example/?sig=hunter2
              plugin.api_key: hunter2
              plugin.passphrase: hunter2
              plugin.database: jdbc:postgresql://db/acls?password=hunter2
            """);

    byte[] secret =
        resources.remove("Secret/kafka-node-settings").at("/data/server.properties").binaryValue();
    assertThat(new String(secret, StandardCharsets.UTF_8).lines())
        .hasSize(12)
        .allMatch(line -> line.contains("hunter2"));
    assertThat(resources.toString()).contains("kafka-node-settings").doesNotContain("hunter2");
  }

  private Map<String, JsonNode> render(String values) throws IOException {
    Map<String, JsonNode> resources = new TreeMap<>();
    String yaml = template(values).expectSuccess().out();
    try (var documents = new YAMLMapper().readerFor(JsonNode.class).<JsonNode>readValues(yaml)) {
      documents.forEachRemaining(it ->
          resources.put(it.path("kind").asText() + "/" + it.at("/metadata/name").asText(), it));
    }
    return resources;
  }

  private Program.Ended template(String values) throws IOException {
    Path open =
        Files.writeString(directory.resolve("open.yaml"), "auth: {allowUnauthenticated: true}");
    return helmTemplate(open, Files.writeString(directory.resolve("values.yaml"), values));
  }

  private static Program.Ended helmTemplate(Path... values) {
    return Program.ofSystem(
            "helm",
            "kubernetes-helm",
            "template",
            "kafka",
            CHART.toString(),
            "--set=image.repository=millrace",
            "--values=" + Stream.of(values).map(Path::toString).collect(Collectors.joining(",")))
        .run();
  }
}
