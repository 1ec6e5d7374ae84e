package io.millrace.cli.management;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.CommandRun;
import io.millrace.toolkit.ExitCode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What `consume` and `produce` do by default with aborted and old records.
class CopyThroughFileTest {
  @TempDir static Path directory;

  private static ManagedNode node;

  @BeforeAll
  static void start() throws Exception {
    node =
        new ManagedNode(
            directory,
            Map.of(
                "share.coordinator.state.topic.num.partitions", "1",
                "group.share.min.heartbeat.interval.ms", "100",
                "group.share.heartbeat.interval.ms", "100"));
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  /// Writes an aborted and a committed record, and leaves a third transaction open.
  private static Producer<byte[], byte[]> pay(String topic) {
    node.createTopic(topic, 1);
    Map<String, Object> config = node.connection();
    config.put("transactional.id", topic);
    var producer =
        new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer());
    producer.initTransactions();
    begin(producer, topic, "aborted");
    producer.abortTransaction();
    begin(producer, topic, "paid");
    producer.commitTransaction();
    begin(producer, topic, "open");
    return producer;
  }

  private static void begin(Producer<byte[], byte[]> producer, String topic, String value) {
    producer.beginTransaction();
    var _ = producer.send(new ProducerRecord<>(topic, value.getBytes(UTF_8)));
    producer.flush();
  }

  @Test
  void consumePrintsCommittedRecordsAndNamesAnOpenTransaction() {
    try (var _ = pay("payments")) {
      String consume = "millrace consume payments --from-beginning -e";
      CommandRun committed = node.run(consume);
      CommandRun all =
          node.run(
              consume + " --isolation-level read_uncommitted -X isolation.level=read_committed");

      assertThat(committed.out().lines()).containsExactly("paid");
      assertThat(committed.err()).contains("open transaction", "payments-0 at offset 4");
      assertThat(all.out().lines()).containsExactly("aborted", "paid", "open");
      assertThat(all.err()).doesNotContain("open transaction");
    }
  }

  @Test
  void aShareGroupGetsAbortedRecordsOnlyIfItAsksForThem() {
    try (var _ = pay("jobs")) {
      String earliest = " share.auto.offset.reset=earliest";
      node.run("millrace config set group plain" + earliest);
      node.run("millrace config set group eager share.isolation.level=read_uncommitted" + earliest);

      assertThat(node.run("millrace consume jobs --share-group plain -n 1").out().lines())
          .containsExactly("paid");
      assertThat(node.run("millrace consume jobs --share-group eager -n 1").out().lines())
          .containsExactly("aborted");
      assertThat(node.run("millrace config describe group plain --all").out())
          .containsPattern("share.isolation.level\\W+read_committed");
    }
  }

  @Test
  void anImportOfRecordsThatRetentionWouldDeleteNeedsConsent() throws Exception {
    node.run("millrace topic create history -c retention.ms=-1");
    node.produce("history", 0, 2, Duration.ZERO);
    node.produce("history", 0, 3, Duration.ofDays(30));
    Path dump = directory.resolve("dump");
    Files.writeString(dump, node.run("millrace consume history --from-beginning -e --json").out());
    String produce = "millrace produce -i dump -f " + dump;

    CommandRun refused = node.run(produce + " created-by-produce");

    assertThat(refused.status()).isEqualTo(ExitCode.FAILED);
    assertThat(refused.err()).contains("3 of the records", "--accept loses-records");
    assertThat(node.run("millrace consume created-by-produce --from-beginning -e").out()).isEmpty();
    assertThat(node.run(produce + " created-by-produce --accept loses-records").err())
        .contains("5 records to");
    for (String setting :
        new String[] {
          "retention.ms=-1",
          "retention.ms=31d",
          "cleanup.policy=",
          "message.timestamp.type=LogAppendTime"
        }) {
      String topic = setting.replace('=', '-');
      node.run("millrace topic create " + topic + " -c " + setting);
      assertThat(node.run(produce + " " + topic).err()).as(setting).contains("5 records to");
    }
  }
}
