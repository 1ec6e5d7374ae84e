package io.millrace.cli.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.admin.recovery.BackupItem;
import io.millrace.admin.recovery.BackupItem.Acl;
import io.millrace.admin.recovery.BackupItem.Limit;
import io.millrace.admin.recovery.BackupItem.Quota;
import io.millrace.admin.recovery.BackupItem.Setting;
import io.millrace.admin.recovery.BackupItem.Topic;
import io.millrace.admin.recovery.BackupItem.User;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.manifest.Manifest;
import io.millrace.toolkit.manifest.ManifestReader;
import io.millrace.toolkit.manifest.ManifestWriter;
import io.millrace.toolkit.manifest.Passwords;
import io.millrace.toolkit.manifest.Scope;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class ManifestFilesTest {
  private static final String TOPIC =
      """
      apiVersion: kafka.strimzi.io/v1
      kind: KafkaTopic
      metadata:
        name: orders
      spec:
        partitions: 3
      """;

  private static final String USER =
      """
      apiVersion: kafka.strimzi.io/v1beta2
      kind: KafkaUser
      metadata: {name: my-app}
      spec:
        authentication:
          type: scram-sha-512
          password: {valueFrom: {secretKeyRef: {name: app.secret, key: pw}}}
      """;

  @TempDir Path folder;

  private Manifest read(String yaml, Passwords passwords) throws IOException {
    Files.writeString(folder.resolve("a.yaml"), yaml);
    return ManifestReader.read(
        List.of(folder.toString()), InputStream.nullInputStream(), passwords);
  }

  private Manifest read(String yaml) throws IOException {
    return read(yaml, new Passwords(null, Map.of()));
  }

  @Test
  void readsFilesAsRepositoriesHaveThem() throws IOException {
    Files.writeString(
        folder.resolve("kustomization.yaml"), "resources: [a.yaml]\nnamespace: kafka");
    Files.writeString(folder.resolve("values.yml"), "replicas: 3");
    Files.writeString(Files.createDirectory(folder.resolve(".github")).resolve("ci.yml"), "{{");
    Files.writeString(
        Files.createDirectory(folder.resolve("sub")).resolve("t.json"),
        "{\n\t\"apiVersion\": \"kafka.strimzi.io/v1\",\n\t\"kind\": \"KafkaTopic\",\n\t\"metadata\": {\"name\": \"c\"}\n}");
    String yaml =
        """
        ---
        # Only a comment.
        ---
        {apiVersion: kafka.strimzi.io/v1beta2, kind: Kafka, spec: {kafka: {}}}
        ---
        apiVersion: v1
        kind: List
        items:
        - apiVersion: kafka.strimzi.io/v1beta2
          kind: KafkaTopic
          metadata:
            name: a
            uid: 1
            creationTimestamp: null
            labels: {strimzi.io/cluster: my-cluster}
          spec:
            topicName: A_1
            partitions: "3"
            config: &defaults
              retention.ms: 6.048e+08
              retention.bytes: 1_000
              cleanup.policy: [compact, delete]
              preallocate: true
          status: {observedGeneration: 1}
        - apiVersion: kafka.strimzi.io/v1beta1
          kind: KafkaTopic
          metadata: {name: b}
          spec:
            config:
              retention.ms: 1d
              <<: *defaults
        """;

    Manifest manifest = read("\uFEFF" + yaml.replace("\n", "\r\n"));

    var settings =
        new TreeMap<>(
            Map.of(
                "retention.ms", "604800000",
                "retention.bytes", "1000",
                "cleanup.policy", "compact,delete",
                "preallocate", "true"));
    var merged = new TreeMap<>(settings);
    merged.put("retention.ms", "86400000");
    assertThat(manifest.items().values())
        .containsExactly(
            new Topic("A_1", "", 3, 0, settings),
            new Topic("b", "", 0, 0, merged),
            new Topic("c", "", 0, 0, new TreeMap<>()));
    assertThat(manifest.notes().toString()).contains("Kafka,", "Kustomization", "values.yml");
  }

  static Stream<List<String>> mistakes() {
    return Stream.of(
        List.of(TOPIC + "  replica: 3", "a.yaml:7: spec.replica is not a known field"),
        List.of(TOPIC + "  partitions: 4", "a.yaml:7: spec.partitions occurs twice"),
        List.of(TOPIC + "\treplicas: 3", "a.yaml:7: invalid YAML"),
        List.of(TOPIC + "  replicas: \u0001", "a.yaml:7: invalid YAML"),
        List.of(TOPIC + "  replicas: 0", "a.yaml:7: spec.replicas must be a whole number"),
        List.of(TOPIC + "  replicas: {{ .Values.n }}", "a.yaml:7: spec.replicas must be a single"),
        List.of(
            TOPIC + "  config:\n    retention.ms:",
            "a.yaml:8: spec.config.retention.ms is missing"),
        List.of(
            TOPIC + "  config: {retention.ms: 5GB}",
            "a.yaml:7: spec.config.retention.ms is invalid"),
        List.of(TOPIC + "  config: &a {<<: *a}", "a.yaml:7: spec.config must be a mapping"),
        List.of(TOPIC + "  topicName: !env NAME", "a.yaml:7: spec.topicName has a tag"),
        List.of(TOPIC + "  topicName: a b", "a.yaml:7: spec.topicName is no topic name"),
        List.of(TOPIC + "---\n" + TOPIC, "a.yaml:8: the document declares KafkaTopic orders again"),
        List.of(TOPIC.replace("KafkaTopic", "Kafkatopic"), "a.yaml:2: kind is not known"),
        List.of(TOPIC.replace("kind: KafkaTopic\n", ""), "a.yaml:1: kind is missing"),
        List.of(TOPIC.replace("strimzi", "strimzy"), "a.yaml:1: apiVersion is not supported"),
        List.of(USER.replace("scram-sha-512", "oauth"), "a.yaml:6: spec.authentication.type must"),
        List.of(USER + "  authorization: {type: opa}", "a.yaml:8: spec.authorization.type must"),
        List.of(USER + "  quotas: {producerRate: 1}", "a.yaml:8: spec.quotas.producerRate is not"),
        List.of(
            USER + "  authorization: {type: simple, acls: [{resource: {type: topic, name: a}}]}",
            "a.yaml:8: spec.authorization.acls needs either"),
        List.of(
            TOPIC.replace("orders", "a\n  labels: {strimzi.io/cluster: x}")
                + "---\n"
                + TOPIC.replace("orders", "b\n  labels: {strimzi.io/cluster: y}"),
            "a.yaml:13: metadata.labels.strimzi.io/cluster differs"),
        List.of("kind: Kustomization\npatches: []", "a.yaml:2: patches is not supported"),
        List.of("kind: Kustomization\nresources: [../base]", "a.yaml:2: resources names files"));
  }

  @ParameterizedTest
  @MethodSource("mistakes")
  void namesTheFileAndLineOfAMistake(List<String> fileAndMessage) {
    assertThatThrownBy(() -> read(fileAndMessage.getFirst()))
        .isInstanceOf(CommandFailure.class)
        .hasMessageContaining(fileAndMessage.getLast());
  }

  @ParameterizedTest
  @ValueSource(strings = {"*hunter2", "\"hunter2", "hunter2: x: y", "!hunter2!x y", "@hunter2"})
  void aSyntaxErrorDoesNotQuoteAPassword(String password) {
    assertThatThrownBy(() -> read("kind: Secret\nstringData:\n  pw: " + password))
        .hasMessageContaining("invalid YAML")
        .hasMessageNotContaining("hunter2");
  }

  @Test
  void aVariableOverridesAFileWhichOverridesADocument() throws IOException {
    String yaml =
        USER
            + "---\n{apiVersion: v1, kind: Secret, metadata: {name: app.secret}, data: {pw: ZG9j}}";
    Files.writeString(
        Files.createDirectory(folder.resolve("app.secret")).resolve("pw"), "file\r\n");
    var variable = Map.of("MILLRACE_SECRET_APP_SECRET_PW", "variable");

    assertThat(read(USER).passwords().of("my-app")).isNull();
    assertThat(read(yaml).passwords().of("my-app")).isEqualTo("doc");
    assertThat(read(yaml, new Passwords(folder, Map.of())).passwords().of("my-app"))
        .isEqualTo("file");
    assertThat(read(yaml, new Passwords(folder, variable)).passwords().of("my-app"))
        .isEqualTo("variable");
  }

  @Test
  void readsWhatItWritesWhateverTheNames() throws IOException {
    List<BackupItem> items = new ArrayList<>();
    for (String name :
        List.of(
            "null",
            "007",
            "1e3",
            "Orders_V2",
            "no",
            "-",
            "CN=a",
            "CN=a,O=b",
            "*",
            "a: #b\n",
            "~",
            "${X}")) {
      if (name.matches("[\\w-]+")) {
        items.add(new Topic(name, "", 1, 1, new TreeMap<>(Map.of("cleanup.policy", ""))));
        items.add(new Limit(name, 0L, null, 0L));
      }
      items.add(new Setting(ConfigResource.Type.GROUP, name, "key", name, false));
      items.add(new User(name + "x", "SCRAM-SHA-256", ""));
      items.add(Quota.of(Map.of("user", name), "request_percentage", 0.5));
      items.add(Quota.of(Map.of("user", name, "client-id", name), "producer_byte_rate", 1e12));
      for (String type : List.of("User:", "Group:")) {
        items.add(
            new Acl(
                type + name,
                "*",
                AclPermissionType.DENY,
                AclOperation.CREATE_TOKENS,
                ResourceType.USER,
                PatternType.PREFIXED,
                name));
      }
    }

    String yaml =
        ManifestWriter.write(new Scope("", List.of("id"), Map.of(), List.of()), items)
            .values()
            .stream()
            .map(ManifestWriter::yaml)
            .collect(Collectors.joining());

    assertThat(read(yaml).items().values()).containsExactlyInAnyOrderElementsOf(items);
  }
}
