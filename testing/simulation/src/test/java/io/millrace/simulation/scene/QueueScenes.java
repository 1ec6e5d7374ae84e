package io.millrace.simulation.scene;

import static io.millrace.simulation.client.ShareRequests.GROUP;
import static io.millrace.simulation.client.ShareRequests.JOBS;
import static org.apache.kafka.clients.consumer.AcknowledgeType.ACCEPT;
import static org.apache.kafka.clients.consumer.AcknowledgeType.REJECT;
import static org.apache.kafka.clients.consumer.AcknowledgeType.RELEASE;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.api.KafkaTransport;
import io.millrace.admin.group.LagReport;
import io.millrace.admin.health.QueueHealth;
import io.millrace.admin.report.SharePartitionStatus;
import io.millrace.coordination.share.StateMessages;
import io.millrace.simulation.client.ShareRequests;
import io.millrace.simulation.client.admin.AdminRequests;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.virtual.DiskSnapshot;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.ReadShareGroupStateResponseData;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.server.share.SharePartitionKey;
import org.apache.kafka.server.share.persister.PartitionFactory;

/// Directed tests of share groups.
public final class QueueScenes {
  private QueueScenes() {}

  public static void aDeadLetterOutlastsFailedWritesAndARestart() {
    QueueStage queue = new QueueStage().produce(1);
    // A compacted topic refuses records without a key.
    queue.configureLetters("cleanup.policy=compact");
    var member = queue.member("a");
    member.fetch(1);
    member.acknowledge(REJECT, 0);
    assertThat(queue.letters()).isEmpty();
    assertThat(queue.lag()).isEqualTo(1);

    queue.restart();
    queue.configureLetters("cleanup.policy=delete");
    assertThat(queue.member("b").fetch(1)).isEmpty();
    assertThat(queue.letters()).containsExactly("job-0");
    assertThat(queue.lag()).isZero();
  }

  public static void aPendingDeadLetterIsNotDiscardedWithoutConsent() {
    String unset = "errors.deadletterqueue.topic.name=";
    QueueStage queue = new QueueStage().produce(1);
    queue.configureLetters("cleanup.policy=compact");
    var member = queue.member("a");
    member.fetch(1);
    member.acknowledge(REJECT, 0);
    assertThat(queue.configureGroup(unset)).isEqualTo(Errors.POLICY_VIOLATION);

    queue.restart();
    assertThat(queue.configureGroup(unset)).isEqualTo(Errors.POLICY_VIOLATION);

    queue.configureLetters("cleanup.policy=delete");
    queue.member("b").fetch(1);
    assertThat(queue.letters()).containsExactly("job-0");
    assertThat(queue.configureGroup(unset)).isEqualTo(Errors.NONE);
  }

  public static void anOversizedRecordGetsALetterWithoutItsValue() {
    QueueStage queue =
        new QueueStage().produce(List.of("x".repeat(100_000), "y".repeat(1_900), "small"), 0);
    queue.configureLetters("max.message.bytes=2000");
    var member = queue.member("a");
    member.fetch(3);
    member.acknowledge(REJECT, 0, 1, 2);
    assertThat(queue.letters()).containsExactly("", "", "small");
    assertThat(QueueHealth.incompleteLetters(status(queue)).orElseThrow().text())
        .contains("2 dead letters without a copy");
  }

  public static void aReleasedRecordGoesToTheLongestWaitingFetch() {
    QueueStage queue = new QueueStage().produce(1);
    var member = queue.member("a");
    member.fetch(1);
    var waiting = queue.member("b").start(it -> it.setMaxWaitMs(10_000));
    queue.pass(1);
    member.acknowledge(RELEASE, 0);
    assertThat(member.fetch(1)).isEmpty();
    assertThat(QueueStage.offsets(waiting.get())).containsExactly(0L);
  }

  public static void aLateWriteDoesNotLowerTheStartOffset() {
    QueueStage queue = new QueueStage().produce(2);
    var member = queue.member("a");
    member.fetch(2);
    member.acknowledge(ACCEPT, 0, 1);
    var key = SharePartitionKey.getInstance(GROUP, queue.admin.topicId(JOBS), 0);
    var stored = (ReadShareGroupStateResponseData) queue.call(StateMessages.read(key, 0));
    int epoch = stored.results().getFirst().partitions().getFirst().stateEpoch();
    queue.call(
        StateMessages.write(
            key,
            new WriteShareGroupStateRequestData.PartitionData()
                .setStateEpoch(epoch)
                .setStartOffset(1)
                .setDeliveryCompleteCount(0)));
    queue.call(StateMessages.initialize(key, PartitionFactory.newPartitionStateData(0, epoch, -1)));
    assertThat(queue.lag()).isZero();
  }

  public static void aRestartContinuesInsideABatch() {
    QueueStage queue = new QueueStage().produce(6);
    var member = queue.member("a");
    member.fetch(5);
    LongStream.of(0, 2, 4).forEach(offset -> member.acknowledge(ACCEPT, offset));
    queue.restart();
    assertThat(queue.member("b").fetch(9)).containsExactly(1L, 3L, 5L);
  }

  public static void retentionPassesLockedRecords() {
    QueueStage queue = new QueueStage().produce(6);
    var member = queue.member("a");
    member.fetch(2);
    queue.call(AdminRequests.trim(new TopicPartition(JOBS, 0), 5));
    member.acknowledge(RELEASE, 1);
    assertThat(member.fetch(9)).containsExactly(5L);
    member.acknowledge(ACCEPT, 0, 5);
    assertThat(queue.lag()).isZero();
  }

  public static void retentionOfUnfinishedRecordsIsReportedBeforeAndAfter() {
    QueueStage queue = new QueueStage().produce(6);
    queue.configureJobs("retention.ms=40000");
    var member = queue.member("a");
    member.fetch(3);
    member.acknowledge(ACCEPT, 0, 2);
    member.crash();
    assertThat(queue.health()).doesNotContain("share_records");
    queue.pass(31);
    assertThat(queue.health()).contains("has 4 unfinished records that retention will delete soon");
    queue.pass(330);
    assertThat(queue.health()).contains("has lost 4 unfinished records").doesNotContain("expiring");

    assertThat(queue.member("b").fetch(9)).isEmpty();
    queue.pass(1);
    queue.restart();
    assertThat(queue.member("c").fetch(9)).isEmpty();
    assertThat(queue.health()).contains("has lost 4 unfinished records");
    queue.reset(6);
    assertThat(queue.health()).doesNotContain("share_records");
    queue.produce(8).configureJobs("retention.bytes=100");
    assertThat(queue.health()).contains("share_records_expiring");
  }

  public static void recordsThatReplaceLostOnesAreDelivered() {
    // Without and with an unfinished record below the lost ones.
    for (long firstAccepted : List.of(0L, 1L)) {
      QueueStage queue = new QueueStage().produce(2);
      SimulatedNode node = queue.stage.cluster.nodes().getFirst();
      node.configure(Map.of("write.caching", "true"));
      queue.restart();
      DiskSnapshot shorter = node.machine().disk().snapshot();
      var member = queue.produce(4).member("a");
      member.fetch(6);
      member.acknowledge(ACCEPT, LongStream.range(firstAccepted, 6).toArray());
      node.beforeNextStart(disk -> disk.restore(shorter, Path.of("/data", JOBS + "-0")));
      queue.restart();
      queue.produce(5).restart();
      assertThat(queue.lag()).isEqualTo(firstAccepted == 0 ? 5 : 7);

      member = queue.member("b");
      List<Long> offsets = member.fetch(9);
      assertThat(offsets).endsWith(2L, 3L, 4L, 5L, 6L).hasSize(5 + (int) firstAccepted);
      member.acknowledge(ACCEPT, 2, 3);
      queue.restart();
      assertThat(queue.member("c").fetch(9)).endsWith(4L, 5L, 6L).doesNotContain(1L, 2L, 3L);
    }
  }

  public static void closingAnOldConnectionKeepsTheNewSession() {
    QueueStage queue = new QueueStage().produce(2);
    var old = queue.member("a");
    old.fetch(1);
    var current = queue.member("a");
    current.fetch(1);
    old.crash();
    current.acknowledge(ACCEPT, 0, 1);
  }

  public static void onlyTheRecordThatCrashesWorkersIsDeadLettered() {
    QueueStage queue = new QueueStage().produce(8);
    for (int i = 0; i < 14; i++) {
      var member = queue.member("worker-" + i);
      List<Long> offsets = member.fetch(8);
      if (!offsets.contains(2L)) {
        offsets.forEach(offset -> member.acknowledge(ACCEPT, offset));
      }
      member.crash();
    }
    assertThat(queue.letters()).containsExactly("job-2");
    assertThat(queue.lag()).isZero();
  }

  public static void releasesDoNotWidenTheWindow() {
    QueueStage queue = new QueueStage().produce(150);
    var member = queue.member("a");
    member.fetch(100);
    member.acknowledge(RELEASE, 0);
    member.acknowledge(ACCEPT, 1, 2);
    assertThat(member.fetch(100)).containsExactly(0L);
  }

  public static void aPositionBeyondTheLogEndIsReported() {
    QueueStage queue = new QueueStage().produce(2);
    queue.reset(5);
    assertThat(queue.member("a").fetch(2)).isEmpty();
    assertThat(queue.health()).contains("share_beyond_log_end");
    queue.reset(2);
    assertThat(queue.member("b").fetch(2)).isEmpty();
    assertThat(queue.health()).doesNotContain("share_beyond_log_end");
  }

  public static void aResetReachesALeaderWithAnOpenSession() {
    QueueStage queue = new QueueStage().produce(2);
    var member = queue.member("a");
    member.fetch(2);
    member.acknowledge(ACCEPT, 0, 1);
    queue.reset(1);
    assertThat(queue.member("b").fetch(2)).containsExactly(1L);
  }

  public static void aDelayAlsoEndsForTimestampsInTheFuture() {
    QueueStage queue =
        new QueueStage("share.delivery.delay.ms=5000")
            .produce(1)
            .produce(List.of("future"), 600_000);
    var member = queue.member("a");
    assertThat(QueueStage.offsets(member.start(it -> it.setMaxWaitMs(4_500)).get())).isEmpty();
    queue.pass(1);
    assertThat(member.fetch(2)).containsExactly(0L, 1L);
  }

  public static void aShorterBackoffAppliesToWaitingRecords() {
    QueueStage queue = new QueueStage("share.retry.backoff.ms=100000000").produce(2);
    var member = queue.member("a");
    member.fetch(2);
    member.acknowledge(RELEASE, 0);
    queue.call(
        ShareRequests.configure(ConfigResource.Type.GROUP, GROUP, "share.retry.backoff.ms=10"));
    assertThat(QueueStage.offsets(member.start(it -> it.setMaxWaitMs(500)).get()))
        .containsExactly(0L);
    member.acknowledge(ACCEPT, 0, 1);
  }

  public static void theLagOperationCountsUnfinishedRecords() {
    QueueStage queue = new QueueStage().produce(6);
    var member = queue.member("a");
    member.fetch(6);
    member.acknowledge(ACCEPT, 0, 2, 3);
    var response =
        queue.call(KafkaTransport.read(LagReport.OPERATION, new LagReport.Request(List.of(GROUP))));
    var report =
        KafkaTransport.response(LagReport.OPERATION, (DescribeConfigsResponseData) response);
    assertThat(report.complete()).isTrue();
    assertThat(report.groups().getFirst().partitions())
        .containsExactly(new LagReport.Partition(JOBS, 0, 1L, 6L, 3L, 0L));
  }

  public static void aStartOffsetBeyondTheEndHasNoLag() {
    QueueStage queue = new QueueStage().produce(2);
    for (long start : new long[] {3, 9}) {
      queue.reset(start);
      assertThat(queue.lag()).isZero();
    }
    assertThat(queue.produce(8).lag()).isEqualTo(1);
    assertThat(queue.member("a").fetch(9)).containsExactly(9L);
  }

  public static void anIllegalDeadLetterTopicIsRefused() {
    QueueStage queue = new QueueStage();
    String key = "errors.deadletterqueue.topic.name=";
    assertThat(List.of("dlq.a b", "dlq.a,dlq.b", "..", "__dlq", "dlq." + "x".repeat(246)))
        .map(name -> queue.configureGroup(key + name))
        .containsOnly(Errors.INVALID_CONFIG);
    assertThat(List.of("dlq.later", " dlq.padded ", ""))
        .map(name -> queue.configureGroup(key + name))
        .containsOnly(Errors.NONE);
  }

  public static void aSessionBeyondTheLimitWaitsForAFreeOne() {
    QueueStage queue = new QueueStage().produce(4);
    var members = Stream.of("a", "b", "c").map(queue::member).toList();
    members.forEach(member -> member.fetch(1));
    assertThat(queue.member("d").start(_ -> {}).get().errorCode())
        .isEqualTo(Errors.SHARE_SESSION_LIMIT_REACHED.code());
    assertThat(queue.health()).contains("share_limit_reached", "its limit of 3 sessions");
    members.getFirst().acknowledge(ACCEPT, 0);
    members.getLast().crash();
    assertThat(queue.health()).doesNotContain("share_limit_reached");
    assertThat(queue.member("d").fetch(9)).containsExactly(2L, 3L);
  }

  public static void aQuotaDelaysFetchesAndWithholdsNoLockedRecords() {
    QueueStage queue = new QueueStage().produce(100);
    queue.call(AdminRequests.setQuota("client-id", "a", 100, "consumer_byte_rate"));
    var member = queue.member("a");
    var responses =
        Stream.generate(() -> member.start(it -> it.setMaxRecords(1)).get()).limit(4).toList();
    assertThat(responses)
        .anyMatch(it -> it.throttleTimeMs() > 0)
        .flatMap(QueueStage::offsets)
        .containsExactly(0L, 1L, 2L, 3L);
  }

  public static void healthNamesTheRecordThatHoldsAnIdleWindow() {
    QueueStage queue = new QueueStage().produce(150);
    var member = queue.member("a");
    member.fetch(100);
    member.acknowledge(ACCEPT, LongStream.range(1, 100).toArray());
    member.crash();
    queue.pass(35);
    var status = status(queue);
    assertThat(status.lag()).isEqualTo(51);
    assertThat(QueueHealth.problem(status).orElseThrow().text())
        .contains("offset 0 waits for a member (delivery count 1");
  }

  private static SharePartitionStatus status(QueueStage queue) {
    var operation = SharePartitionStatus.OPERATION;
    var response =
        queue.call(
            KafkaTransport.read(operation, new SharePartitionStatus.Request(List.of(GROUP))));
    return KafkaTransport.response(operation, (DescribeConfigsResponseData) response)
        .brokers()
        .get(1)
        .getFirst();
  }
}
