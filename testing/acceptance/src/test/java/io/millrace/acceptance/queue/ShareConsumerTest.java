package io.millrace.acceptance.queue;

import static io.millrace.acceptance.harness.Clients.get;
import static org.apache.kafka.clients.consumer.AcknowledgeType.ACCEPT;
import static org.apache.kafka.clients.consumer.AcknowledgeType.REJECT;
import static org.apache.kafka.clients.consumer.AcknowledgeType.RELEASE;
import static org.apache.kafka.clients.consumer.AcknowledgeType.RENEW;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Broker;
import io.millrace.acceptance.harness.KafkaTool;
import io.millrace.acceptance.harness.Smoke;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.InvalidRecordStateException;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// The behaviour that Millrace and Kafka have in common.
class ShareConsumerTest {
  @RegisterExtension
  static final Broker broker =
      JobQueue.broker()
          .with("log.cleaner.backoff.ms", "100")
          .with("errors.deadletterqueue.auto.create.topics.enable", "true");

  private static JobQueue queue(String... settings) {
    return JobQueue.create(broker.clients(), settings);
  }

  @Test
  @Smoke
  void rejectedAndExhaustedRecordsBecomeDeadLetters() {
    JobQueue queue = queue("share.delivery.count.limit=2").send("good", "bad", "failing");
    String letters = queue.withDeadLetters();

    assertThat(queue.work(4, Map.of("good", ACCEPT, "bad", REJECT, "failing", RELEASE)::get))
        .containsExactly("good#1", "bad#1", "failing#1", "failing#2");

    assertThat(queue.awaitRecords(letters, 2))
        .allMatch(it -> it.key() == null && it.value() == null)
        .extracting(JobQueue::headers)
        .containsExactlyInAnyOrder(
            letter(queue, "1", "1", "Offset rejected by client."),
            letter(queue, "2", "2", "Offset delivery count exceeded the threshold."));
    queue.awaitLag(0);
  }

  private static Map<String, String> letter(
      JobQueue queue, String offset, String deliveries, String message) {
    return Map.of(
        "__dlq.errors.topic",
        queue.topic(),
        "__dlq.errors.partition",
        "0",
        "__dlq.errors.offset",
        offset,
        "__dlq.errors.group",
        queue.group(),
        "__dlq.errors.delivery.count",
        deliveries,
        "__dlq.errors.message",
        message);
  }

  @Test
  void theDeadLetterTopicIsCreatedAndGetsACopy() {
    String letters = Suite.unique("dlq.auto");
    JobQueue queue =
        queue(
                "errors.deadletterqueue.topic.name=" + letters,
                "errors.deadletterqueue.copy.record.enable=true")
            .send("a", "b");
    queue.work(2, Map.of("a", ACCEPT, "b", REJECT)::get);
    Await.untilTrue(
        "the topic", () -> get(broker.clients().admin().listTopics().names()).contains(letters));

    var letter = queue.awaitRecords(letters, 1).getFirst();
    assertThat(letter.key() + " " + letter.value()).isEqualTo("key-b b");
    assertThat(JobQueue.headers(letter)).doesNotContainKey("trace");
  }

  @Test
  void aStrictLimitSplitsABatchAndClosingReleasesIt() {
    JobQueue queue = queue().send("a", "b", "c");
    try (var worker = queue.worker("share.acquire.mode", "record_limit", "max.poll.records", 2)) {
      assertThat(JobQueue.next(worker)).extracting(ConsumerRecord::value).containsExactly("a", "b");
      assertThat(queue.accept(1)).containsExactly("c#1");
      queue.awaitLag(2);
    }
    assertThat(queue.accept(2)).containsExactly("a#2", "b#2");
  }

  @Test
  void anExpiredLockPassesToAnotherWorker() {
    JobQueue queue = queue("share.record.lock.duration.ms=1000").send("a");
    try (var slow = queue.worker("share.acquire.mode", "record_limit");
        var other = queue.worker()) {
      var record = JobQueue.next(slow).getFirst();
      assertThat(JobQueue.next(other).getFirst().deliveryCount().orElseThrow())
          .isGreaterThan((short) 1);
      slow.acknowledge(record);
      assertThat(slow.commitSync().values())
          .singleElement()
          .satisfies(it -> assertThat(it).containsInstanceOf(InvalidRecordStateException.class));
    }
  }

  @Test
  void aRenewedRecordStaysWithItsWorker() {
    JobQueue queue = queue().send("a");
    try (var worker = queue.worker()) {
      worker.acknowledge(JobQueue.next(worker).getFirst(), RENEW);
      worker.acknowledge(JobQueue.next(worker).getFirst(), RENEW);
      JobQueue.commit(worker);
      var record = JobQueue.next(worker).getFirst();
      assertThat(record.deliveryCount()).contains((short) 1);
      worker.acknowledge(record);
      JobQueue.commit(worker);
    }
    queue.awaitLag(0);
  }

  @Test
  void readCommittedSkipsAbortedRecordsAndMarkers() {
    JobQueue queue = queue("share.isolation.level=read_committed");
    try (var producer = broker.clients().producer("transactional.id", queue.topic())) {
      producer.initTransactions();
      producer.beginTransaction();
      get(producer.send(new ProducerRecord<>(queue.topic(), "aborted")));
      producer.abortTransaction();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>(queue.topic(), "committed"));
      producer.commitTransaction();
    }
    assertThat(queue.send("plain").accept(2)).containsExactly("committed#1", "plain#1");
  }

  @Test
  void compactionGapsDoNotHoldTheWindow() {
    String topic =
        broker
            .clients()
            .topic(
                "compacted",
                1,
                Map.of(
                    "cleanup.policy",
                    "compact",
                    "segment.ms",
                    "1",
                    "min.cleanable.dirty.ratio",
                    "0"));
    JobQueue queue =
        JobQueue.on(broker.clients(), topic)
            .send("a", "b")
            .send("c", "a", "d")
            .send("a", "b")
            .send("e");
    Await.untilTrue("compaction", () -> broker.clients().readAll(topic).size() == 5);

    assertThat(queue.accept(5)).containsExactly("c#1", "d#1", "a#1", "b#1", "e#1");
    queue.awaitLag(0);
  }

  @Test
  void aGroupCanStartAtAnAge() {
    JobQueue queue = queue("share.auto.offset.reset=by_duration:PT1H");
    try (var producer = broker.clients().producer()) {
      producer.send(
          new ProducerRecord<>(
              queue.topic(), 0, System.currentTimeMillis() - 7_200_000, "k", "old"));
    }
    assertThat(queue.send("new").accept(1)).containsExactly("new#1");
  }

  @Test
  void kafkasToolDescribesResetsAndDeletes() {
    JobQueue queue = queue().send("a", "b");
    queue.accept(2);
    Await.untilTrue("an empty group", () -> tool(queue, "--describe", "--state").contains("Empty"));
    assertThat(tool(queue, "--describe", "--offsets"))
        .containsPattern(queue.topic() + " +0 +\\d+ +0");

    tool(queue, "--reset-offsets", "--topic", queue.topic(), "--to-earliest", "--execute");
    assertThat(queue.accept(2)).containsExactly("a#1", "b#1");

    Await.untilTrue("an empty group", () -> tool(queue, "--describe", "--state").contains("Empty"));
    tool(queue, "--delete-offsets", "--topic", queue.topic());
    assertThat(queue.offsets()).isEmpty();
    tool(queue, "--delete");
    assertThat(KafkaTool.SHARE_GROUPS.against(broker, "--list"))
        .doesNotContain(queue.group() + "\n");
    assertThat(queue.accept(2)).containsExactly("a#1", "b#1");

    get(broker.clients().admin().deleteTopics(List.of(queue.topic())).all());
    Await.until("the state is deleted", queue::offsets, Map::isEmpty);
  }

  @Test
  void kafkasPerformanceToolConsumes() {
    JobQueue queue = queue().send("a", "b", "c");
    KafkaTool.SHARE_CONSUMER_PERF_TEST.against(
        broker,
        "--topic",
        queue.topic(),
        "--group",
        queue.group(),
        "--num-records",
        "3",
        "--timeout",
        "60000");
    queue.awaitLag(0);
  }

  private static String tool(JobQueue queue, String... arguments) {
    return KafkaTool.SHARE_GROUPS.against(
        broker,
        Stream.concat(Stream.of("--group", queue.group()), Stream.of(arguments))
            .toArray(String[]::new));
  }

  @Test
  void invalidRequestsGetKafkasErrorsAndChangeNothing() throws IOException {
    JobQueue queue = queue().send("first");
    queue.accept(1);
    queue.send("a", "b");
    try (RawMember member = new RawMember(queue)) {
      assertThat(member.acknowledge(1, 1, 1)).isEqualTo(Errors.INVALID_SHARE_SESSION_EPOCH);
      member.epoch = 7;
      assertThat(member.acknowledge(1, 1, 1)).isEqualTo(Errors.SHARE_SESSION_NOT_FOUND);
      member.epoch = 0;
      Await.untilTrue("a delivery", member::fetch);

      assertThat(member.acknowledge(2, 1, 1)).isEqualTo(Errors.INVALID_REQUEST);
      assertThat(member.acknowledge(1, 2)).isEqualTo(Errors.INVALID_REQUEST);
      assertThat(member.acknowledge(1, 2, 1, 1, 1)).isEqualTo(Errors.INVALID_REQUEST);
      assertThat(member.acknowledge(1, 2, 9)).isEqualTo(Errors.INVALID_REQUEST);
      assertThat(member.acknowledge(1, 2, RENEW.id)).isEqualTo(Errors.INVALID_REQUEST);
      assertThat(member.acknowledge(1, Long.MAX_VALUE, 1)).isEqualTo(Errors.INVALID_REQUEST);
      assertThat(member.acknowledge(2, 2, 1)).isEqualTo(Errors.NONE);
      assertThat(member.acknowledge(1, 2, 1)).isEqualTo(Errors.INVALID_RECORD_STATE);
      member.epoch++;
      assertThat(member.acknowledge(1, 1, 1)).isEqualTo(Errors.INVALID_SHARE_SESSION_EPOCH);
    }
    assertThat(queue.accept(1)).containsExactly("a#2");
  }
}
