package io.millrace.cli.management;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.admin.api.ManagementClient;
import io.millrace.admin.report.ShareRetry;
import io.millrace.cli.CommandRun;
import io.millrace.metadata.config.DeadLetterSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A user with ACLs on `mail`, `dlq.*` and the groups `own*` cannot have `salaries` copied.
class CopyPermissionsTest {
  private static final String LOGIN =
      "org.apache.kafka.common.security.plain.PlainLoginModule required ";
  private static final String TOPIC = "errors.deadletterqueue.topic.name";
  private static final String COPY = "errors.deadletterqueue.copy.record.enable";

  private static ManagedNode node;
  private static Map<String, Object> credentials;
  private static Admin user;

  @BeforeAll
  static void start(@TempDir Path dir) throws Exception {
    node =
        new ManagedNode(
            dir,
            Map.of(
                "listeners",
                "PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
                "listener.security.protocol.map",
                "PLAINTEXT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT",
                "sasl.enabled.mechanisms",
                "PLAIN",
                "listener.name.sasl_plaintext.plain.sasl.jaas.config",
                LOGIN + "user_eve=pw;",
                "share.coordinator.state.topic.num.partitions",
                "1",
                "group.share.min.heartbeat.interval.ms",
                "200",
                "group.share.heartbeat.interval.ms",
                "200"));
    credentials =
        Map.of(
            "bootstrap.servers",
            "127.0.0.1:" + node.port("SASL_PLAINTEXT"),
            "security.protocol",
            "SASL_PLAINTEXT",
            "sasl.mechanism",
            "PLAIN",
            "sasl.jaas.config",
            LOGIN + "username=eve password=pw;");
    user = Admin.create(credentials);
    node.admin
        .createTopics(
            Stream.of("mail", "salaries", "dlq.mail", "dlq.a", "dlq.b", "dlq.salaries")
                .map(name ->
                    new NewTopic(name, 1, (short) 1)
                        .configs(Map.of("errors.deadletterqueue.group.enable", "true")))
                .toList())
        .all()
        .get();
    node.produce("mail", 0, 1, Duration.ZERO);
    node.produce("salaries", 0, 1, Duration.ZERO);
    grant(ResourceType.TOPIC, "mail", AclOperation.ALL);
    grant(ResourceType.TOPIC, "dlq.", AclOperation.ALL);
    grant(ResourceType.GROUP, "own", AclOperation.ALL);
    grant(ResourceType.CLUSTER, "kafka-cluster", AclOperation.DESCRIBE);
  }

  @AfterAll
  static void stop() {
    user.close();
    node.close();
  }

  @Test
  void deadLettersNeedReadOnCurrentAndLaterSubscriptions() throws Exception {
    set(user, "own-a", TOPIC, "dlq.a");
    set(node.admin, "own-a", COPY, "true");
    try (var worker = worker("own-a", "salaries")) {
      rejectOne(worker);
      ManagedNode.await(
          () -> node.run("millrace health").out().contains("lacks READ on the source"));
      assertThat(end("dlq.a")).isZero();
      assertThatThrownBy(() -> set(user, "own-a", TOPIC, "dlq.b"))
          .hasMessageContaining("requires READ");
      assertThatThrownBy(() -> set(user, "own-a", COPY, "true"))
          .hasMessageContaining("requires READ");

      set(node.admin, "own-a", TOPIC, "dlq.a");
      ManagedNode.await(() -> end("dlq.a") > 0);
    }
    forge(
        "dlq.a",
        null,
        "__dlq.errors.topic=salaries",
        "__dlq.errors.partition=0",
        "__dlq.errors.offset=0");
    assertThat(node.run("millrace topic send-back dlq.a --to mail --execute").err())
        .contains("only they name salaries");
  }

  @Test
  void anAdministratorApprovesASettingByRepeatingIt() throws Exception {
    set(user, "own-approved", TOPIC, "dlq.a");

    assertThat(node.run("millrace config set group own-approved " + TOPIC + "=dlq.a").status())
        .isZero();

    assertThat(DeadLetterSettings.authors(node.image(), "own-approved")).isEmpty();
    assertThat(DeadLetterSettings.withoutAuthor(node.image(), "own-approved")).isEmpty();
  }

  @Test
  void aUserWithBothAclsGetsLettersThatCanBeSentBack() throws Exception {
    set(user, "own-b", TOPIC, "dlq.b");
    try (var worker = worker("own-b", "mail")) {
      rejectOne(worker);
      ManagedNode.await(() -> end("dlq.b") > 0);
    }
    set(user, "own-b", COPY, "true");

    CommandRun run = node.run("millrace topic send-back dlq.b --execute");
    assertThat(run.status()).as(run.err()).isZero();
    assertThat(run.out()).contains("records from mail");
  }

  @Test
  void headersChooseNeitherTheSourceNorTheDestinationOfASendBack() throws Exception {
    // The user can make any of its groups point at the topic, before the group subscribes.
    set(user, "own-c", TOPIC, "dlq.mail");
    try (var worker = worker("own-c", "salaries")) {
      worker.acknowledge(worker.poll(Duration.ofMinutes(1)).iterator().next());
      worker.commitSync();
    }
    forge(
        "dlq.mail",
        null,
        "__dlq.errors.topic=salaries",
        "__dlq.errors.partition=0",
        "__dlq.errors.offset=0",
        "__connect.errors.topic=mail");
    forge("dlq.mail", "raise", "__connect.errors.topic=salaries");
    String command = "millrace topic send-back dlq.mail ";

    assertThat(node.run(command).out().lines())
        .containsExactly("mail  1 records from salaries", "salaries  1 records from dlq.mail");
    for (String options : List.of("", "--to mail", "--query raise")) {
      CommandRun run = node.run(command + "--execute " + options);
      assertThat(run.status()).isOne();
      assertThat(run.err()).contains("only they name salaries");
    }
    assertThat(node.plan("`kind`:`send-back`,`from`:`dlq.mail`,`to`:`mail`").toString())
        .contains("mail (read from salaries)", "only they name salaries");
    assertThat(end("salaries")).isOne();
    assertThat(node.run(command + "--execute --to mail --allow salaries").err())
        .contains("2 records were sent back");
  }

  @Test
  void headersCannotMoveARecordBetweenTwoVerifiedTopics() throws Exception {
    forge(
        "dlq.salaries",
        null,
        "__dlq.errors.topic=salaries",
        "__dlq.errors.partition=0",
        "__dlq.errors.offset=0",
        "__connect.errors.topic=mail");

    CommandRun run = node.run("millrace topic send-back dlq.salaries --allow mail --execute");
    assertThat(run.err()).contains("only they name salaries");
    assertThat(run.status()).isOne();
  }

  @Test
  void theGroupPageDoesNotNameAHiddenDeadLetterTopic() throws Exception {
    // It does not accept dead letters, so the page reports a failure.
    node.createTopic("bonuses", 1);
    set(node.admin, "own-d", TOPIC, "bonuses");
    try (var worker = worker("own-d", "mail")) {
      rejectOne(worker);
      ManagedNode.await(() -> node.get("group?id=own-d").toString().contains("written to bonuses"));
      assertThat(node.getAs("eve", "group?id=own-d"))
          .contains("written to [hidden]")
          .doesNotContain("bonuses");
    }
  }

  @Test
  void waitingKeysAndRetriesNeedReadOnTheTopic() throws Exception {
    node.createTopic("payroll", 1);
    grant(ResourceType.TOPIC, "payroll", AclOperation.DESCRIBE);
    set(node.admin, "own-e", "share.order", "key");
    try (var producer =
        new KafkaProducer<>(node.connection(), new StringSerializer(), new StringSerializer())) {
      for (int i = 0; i < 3; i++) {
        producer.send(new ProducerRecord<>("payroll", "secret", "")).get();
      }
    }
    try (var worker = worker("own-e", "payroll")) {
      rejectOne(worker);
      ManagedNode.await(
          () -> node.get("group?id=own-e").toString().contains("offset 1 of key 'secret'"));
      assertThat(node.getAs("eve", "group?id=own-e"))
          .contains("own-e has failed records", "\"kept\":1", "holds up 1 record")
          .doesNotContain("secret");
    }
    var request = new ShareRetry.Request("own-e", List.of(), true);
    assertThat(new ManagementClient(user, 30_000).apply(ShareRetry.OPERATION, "discard", request))
        .failsWithin(Duration.ofMinutes(1))
        .withThrowableThat()
        .withCauseInstanceOf(TopicAuthorizationException.class);
    assertThat(node.run("millrace group retry own-e --discard --execute").out())
        .contains("1 failed record to discard");
  }

  @Test
  void strictHealthFailsIfTopicsAreHidden() {
    assertThat(node.run("millrace health --strict --wait").out()).startsWith("healthy");
    List<String> words = new ArrayList<>(List.of("health", "--strict"));
    credentials.forEach((key, value) -> words.addAll(List.of("-X", key + "=" + value)));
    words.addAll(List.of("-b", credentials.get("bootstrap.servers").toString()));

    CommandRun run = CommandRun.of(words.toArray(String[]::new));
    assertThat(run.out()).as(run.err()).startsWith("NOT healthy").contains("skipped");
    assertThat(run.status()).isOne();
  }

  private static void grant(ResourceType type, String prefix, AclOperation operation)
      throws Exception {
    var acl =
        new AclBinding(
            new ResourcePattern(type, prefix, PatternType.PREFIXED),
            new AccessControlEntry("User:eve", "*", operation, AclPermissionType.ALLOW));
    node.admin.createAcls(List.of(acl)).all().get();
  }

  private static void set(Admin admin, String group, String key, String value) throws Exception {
    var change = new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
    admin
        .incrementalAlterConfigs(
            Map.of(new ConfigResource(ConfigResource.Type.GROUP, group), List.of(change)))
        .all()
        .get();
  }

  private static KafkaShareConsumer<String, String> worker(String group, String topic)
      throws Exception {
    set(node.admin, group, "share.auto.offset.reset", "earliest");
    Map<String, Object> config = node.connection();
    config.putAll(Map.of("group.id", group, "share.acknowledgement.mode", "explicit"));
    var worker =
        new KafkaShareConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    worker.subscribe(List.of(topic));
    return worker;
  }

  private static void rejectOne(KafkaShareConsumer<String, String> worker) {
    worker.acknowledge(
        worker.poll(Duration.ofMinutes(1)).iterator().next(), AcknowledgeType.REJECT);
    worker.commitSync();
  }

  private static void forge(String topic, String value, String... headers) throws Exception {
    var record = new ProducerRecord<String, String>(topic, value);
    Stream.of(headers)
        .map(it -> it.split("=", 2))
        .forEach(it -> record.headers().add(it[0], Utils.utf8(it[1])));
    try (var producer =
        new KafkaProducer<>(credentials, new StringSerializer(), new StringSerializer())) {
      producer.send(record).get();
    }
  }

  private static long end(String topic) throws Exception {
    var partition = new TopicPartition(topic, 0);
    return node.admin
        .listOffsets(Map.of(partition, OffsetSpec.latest()))
        .partitionResult(partition)
        .get()
        .offset();
  }
}
