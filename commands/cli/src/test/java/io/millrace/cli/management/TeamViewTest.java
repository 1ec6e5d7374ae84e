package io.millrace.cli.management;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.cli.CommandRun;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What the commands show to `ann`, who has ACLs only on the prefix `org.a.`, and to `eve`, who may
/// only describe it.
final class TeamViewTest {

  private static final String LOGIN =
      "org.apache.kafka.common.security.plain.PlainLoginModule required ";
  private static final long HOUR_MS = Duration.ofHours(1).toMillis();

  @TempDir static Path dir;
  private static ManagedNode node;

  @BeforeAll
  static void start() throws Exception {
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
                LOGIN + "user_ann=pw user_eve=pw user_old=pw;",
                "share.coordinator.state.topic.num.partitions",
                "1"));
    node.createTopic("org.a.orders", 1);
    node.createTopic("org.secret.plans", 3);
    for (String command :
        List.of(
            "acl allow ann all topic org.a. --prefix",
            "acl allow ann all group org.a. --prefix",
            "acl allow ann all transactional-id org.a. --prefix",
            "acl allow eve describe topic org.a. --prefix",
            "acl allow eve describe group org.a. --prefix",
            "acl allow secret-user all topic org.secret. --prefix",
            "acl deny '*' write topic org.secret.plans",
            "quota set user ann producer_byte_rate=10MB",
            "quota set user default request_percentage=900",
            "quota set user secret-user producer_byte_rate=1MB",
            "quota set client secret-app producer_byte_rate=1MB",
            "quota set prefix org. max_partitions=99",
            "quota set prefix org.a. max_partitions=50",
            "quota set prefix org.secret. max_partitions=1")) {
      asAdmin(command);
    }
    ManagedNode.await(() -> asAdmin("quota list").contains("prefix org.secret."));
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private static String asAdmin(String command) {
    return succeed(node.run("millrace " + command));
  }

  private static String as(String user, String command) {
    return succeed(attempt(user, command));
  }

  private static String succeed(CommandRun run) {
    assertThat(run.status()).as(run.err()).isZero();
    return run.out();
  }

  private static CommandRun attempt(String user, String command) {
    List<String> words = new ArrayList<>(List.of(command.split(" ")));
    words.addAll(
        words.contains("--") ? words.indexOf("--") : words.size(),
        List.of(
            "-b127.0.0.1:" + node.port("SASL_PLAINTEXT"),
            "-Xsecurity.protocol=SASL_PLAINTEXT",
            "-Xsasl.mechanism=PLAIN",
            "-Xsasl.jaas.config=" + LOGIN + "username=" + user + " password=pw;"));
    return CommandRun.of(words.toArray(String[]::new));
  }

  private static JsonNode json(String user, String command) throws Exception {
    return new ObjectMapper().readTree(as(user, command + " --json"));
  }

  @Test
  void aTeamSeesItsOwnLimitsQuotasAndAcls() {
    assertThat(as("ann", "quota list"))
        .contains(
            "user ann producer_byte_rate=10000000",
            "user default request_percentage=900",
            "prefix org. max_partitions=99\n",
            "prefix org.a. max_partitions=50  # uses")
        .doesNotContain("secret");
    assertThat(as("ann", "quota list user secret-user")).isEmpty();
    assertThat(as("ann", "quota list prefix org.secret.")).isEmpty();
    assertThat(as("ann", "acl list")).hasLineCount(3).doesNotContain("secret", "eve");
  }

  @Test
  void aTeamCannotChangeItsLimits() {
    assertThat(attempt("ann", "quota set prefix org.a. max_partitions=51").status()).isEqualTo(1);
    assertThat(attempt("ann", "quota delete prefix org.a.").status()).isEqualTo(1);
    assertThat(attempt("ann", "topic create org.a.big --partitions 60").err())
        .contains("max_partitions=50");
  }

  @Test
  void aTeamSeesTheSizesOfItsTopics() {
    node.produce("org.a.orders", 0, 5, Duration.ZERO);

    assertThat(as("ann", "topic list --json"))
        .contains(
            asAdmin("topic list --json").lines().filter(it -> it.contains("org.a.orders")).toList())
        .doesNotContain("secret");
  }

  @Test
  void lagShowsTheAgeOfTheOldestUnreadRecordToThoseWhoMayRead() throws Exception {
    node.createTopic("org.a.aged", 1);
    long startMs = System.currentTimeMillis();
    var settings = node.connection();
    settings.putAll(
        Map.of("linger.ms", 60_000, "compression.type", "gzip", "transactional.id", "t"));
    try (var producer =
        new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
      producer.initTransactions();
      producer.beginTransaction();
      for (int hours : List.of(9, 5, 3)) {
        var _ =
            producer.send(
                new ProducerRecord<>(
                    "org.a.aged", 0, startMs - hours * HOUR_MS, null, new byte[1]));
      }
      producer.commitTransaction();
    }
    node.commit("org.a.app", "org.a.aged", 0, 1);
    ManagedNode.await(() -> json("ann", "group lag org.a.app").get("lag").asInt() == 3);

    assertThat(as("ann", "group lag org.a.app")).contains("1 partition, oldest 5 h\n");
    assertThat(json("ann", "group lag org.a.app").at("/partitions/0/age_ms").asLong())
        .isBetween(5 * HOUR_MS, 5 * HOUR_MS + System.currentTimeMillis() - startMs + 1);
    assertThat(json("eve", "group lag org.a.app").get("age_ms").asLong()).isEqualTo(-1);

    node.commit("org.a.app", "org.a.aged", 0, 3);
    assertThat(json("ann", "group lag org.a.app").get("age_ms").asLong()).isZero();
  }

  @Test
  void theKeyThatBlocksAQueueIsShownOnlyToThoseWhoMayRead() throws Exception {
    node.createTopic("org.a.payments", 1);
    as(
        "ann",
        "config set group org.a.payers share.auto.offset.reset=earliest share.order=key share.retry.schedule=1h");
    try (var producer =
        new KafkaProducer<>(
            node.connection(), new ByteArraySerializer(), new ByteArraySerializer())) {
      for (int i = 0; i < 3; i++) {
        var _ =
            producer.send(
                new ProducerRecord<>("org.a.payments", Utils.utf8("customer-7"), new byte[1]));
      }
    }
    attempt("ann", "consume org.a.payments --share-group org.a.payers --exec false -n 1");

    assertThat(as("ann", "group describe org.a.payers --json")).contains("customer-7");
    assertThat(as("eve", "group describe org.a.payers --json"))
        .contains("blocker")
        .doesNotContain("customer-7");
  }

  @Test
  void aTeamSetsUpAndSendsBackItsDeadLetters() throws Exception {
    as("ann", "topic create org.a.jobs --partitions 1");
    as(
        "ann",
        "topic create org.a.jobs.dlq --partitions 1 -c errors.deadletterqueue.group.enable=true");
    as(
        "ann",
        "config set group org.a.workers share.auto.offset.reset=earliest share.delivery.count.limit=2"
            + " share.retry.backoff.ms=1 errors.deadletterqueue.topic.name=org.a.jobs.dlq");
    node.produce("org.a.jobs", 0, 1, Duration.ZERO);
    attempt("ann", "consume org.a.jobs --share-group org.a.workers --exec false -n 2");
    ManagedNode.await(() -> records("org.a.jobs.dlq") == 1);

    as("ann", "topic send-back org.a.jobs.dlq --execute");
    ManagedNode.await(() -> records("org.a.jobs") == 2);
    asAdmin("topic send-back org.a.jobs.dlq --execute");
    assertThat(records("org.a.jobs")).isEqualTo(2);
  }

  @Test
  void aUserOfRelease08NeedsTheNewAclsAndThenSharesATeamsProgress() throws Exception {
    node.createTopic("org.a.mail", 1);
    node.createTopic("org.a.mail.dlq", 1);
    asAdmin("acl allow old all topic org.a.mail --prefix");
    asAdmin("acl allow old describe group '*'");
    asAdmin("acl allow old read group millrace-send-back.org.a.mail.dlq --prefix");
    asAdmin("acl allow old write transactional-id millrace-send-back.org.a.mail.dlq");
    String send = "topic send-back org.a.mail.dlq --to org.a.mail --execute";

    node.produce("org.a.mail.dlq", 0, 2, Duration.ZERO);
    ManagedNode.await(() ->
        attempt("old", send).err().contains("transactional id org.a.mail.dlq.millrace-send-back"));
    assertThat(records("org.a.mail")).isZero();
    asAdmin("acl allow old read group org.a.mail.dlq.millrace-send-back --prefix");
    asAdmin("acl allow old write transactional-id org.a.mail.dlq.millrace-send-back");
    ManagedNode.await(() -> attempt("old", send).status() == 0);
    node.produce("org.a.mail.dlq", 0, 3, Duration.ZERO);
    as("ann", send);
    as("old", send);
    asAdmin(send);

    assertThat(asAdmin("consume org.a.mail --from-beginning --exit-at-end --json").lines())
        .hasSize(5);
  }

  private static long records(String topic) {
    return asAdmin("consume " + topic + " --from-beginning --exit-at-end --json").lines().count();
  }
}
