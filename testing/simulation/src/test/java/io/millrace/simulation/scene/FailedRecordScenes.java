package io.millrace.simulation.scene;

import static io.millrace.simulation.client.ShareRequests.JOBS;
import static org.apache.kafka.clients.consumer.AcknowledgeType.ACCEPT;
import static org.apache.kafka.clients.consumer.AcknowledgeType.REJECT;
import static org.apache.kafka.clients.consumer.AcknowledgeType.RELEASE;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.report.ShareRetry;
import io.millrace.metadata.config.ShellBackoff;
import io.millrace.simulation.client.ShareRequests;
import io.millrace.simulation.client.ShareRequests.Delivery;
import io.millrace.simulation.client.admin.AdminRequests;
import java.util.List;
import java.util.stream.LongStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;

/// Directed tests of share groups without a dead-letter topic.
public final class FailedRecordScenes {
  private FailedRecordScenes() {}

  private static QueueStage queue(int records) {
    return new QueueStage("errors.deadletterqueue.topic.name=").produce(records);
  }

  /// Offset 1 is rejected, offset 3 reaches the delivery limit, and the others are accepted.
  private static QueueStage withFailures(int records) {
    QueueStage queue = queue(records);
    var member = queue.member("a");
    member.fetch(records);
    member.acknowledge(REJECT, 1);
    member.acknowledge(RELEASE, 3);
    for (int delivery = 2; delivery <= 5; delivery++) {
      assertThat(member.fetch(1)).containsExactly(3L);
      member.acknowledge(RELEASE, 3);
    }
    LongStream.range(0, records)
        .filter(offset -> offset != 1 && offset != 3)
        .forEach(offset -> member.acknowledge(ACCEPT, offset));
    member.crash();
    return queue;
  }

  private static String failed(QueueStage queue) {
    return queue.retention().isEmpty() ? "" : queue.retention().getFirst().describeFailedOffsets();
  }

  public static void failedRecordsOutlastSnapshotsAndRestartsAndAreDeliveredAgain() {
    QueueStage queue = withFailures(30);
    queue.pass(5);
    queue.restart();
    assertThat(queue.lag()).isZero();
    assertThat(failed(queue)).isEqualTo("1, 3");
    assertThat(queue.health()).contains("share_records_failed", "2 failed records", "group retry");

    var member = queue.member("b");
    var waiting = member.start(it -> it.setMaxWaitMs(10_000));
    queue.pass(1);
    assertThat(queue.retry(false))
        .containsExactly(new ShareRetry.Partition(JOBS, 0, 0, 4, 2, 0, 0));
    assertThat(ShareRequests.deliveries(waiting.get()))
        .extracting(it -> it.offset() + "#" + it.count())
        .containsExactly("1#1", "3#1");
    assertThat(queue.lag()).isEqualTo(2);
    assertThat(queue.health()).doesNotContain("share_records_failed");

    member.acknowledge(ACCEPT, 1);
    member.acknowledge(REJECT, 3);
    queue.restart();
    assertThat(queue.member("c").fetch(9)).isEmpty();
    assertThat(queue.lag()).isZero();
    assertThat(failed(queue)).isEqualTo("3");
  }

  public static void aRetryKeepsTheStateOfUnfinishedRecords() {
    QueueStage queue = queue(5);
    var member = queue.member("a");
    member.fetch(4);
    member.acknowledge(RELEASE, 0);
    member.acknowledge(REJECT, 2);
    member.acknowledge(ACCEPT, 1, 3);
    queue.retry(false);
    queue.restart();
    assertThat(ShareRequests.deliveries(queue.member("b").start(_ -> {}).get()))
        .extracting(it -> it.offset() + "#" + it.count())
        .containsExactly("0#2", "2#1", "4#1");
  }

  public static void aRetryKeepsTheOrderAmongTheFailedRecordsOfAKey() {
    QueueStage queue =
        new QueueStage("errors.deadletterqueue.topic.name=", "share.order=key")
            .produceKeys(List.of("a", "a", "a"));
    var member = queue.member(ShellBackoff.CLIENT_ID);
    for (long offset = 0; offset < 3; offset++) {
      assertThat(member.fetch(9)).containsExactly(offset);
      member.acknowledge(offset == 1 ? ACCEPT : REJECT, offset);
    }
    queue.retry(false);
    assertThat(member.fetch(9)).containsExactly(0L);
    member.acknowledge(RELEASE, 0);
    assertThat(member.fetch(9)).isEmpty();
    queue.pass(2);
    assertThat(member.fetch(9)).containsExactly(0L);
    member.acknowledge(ACCEPT, 0);
    assertThat(QueueStage.offsets(member.start(it -> it.setMaxWaitMs(5_000)).get()))
        .containsExactly(2L);
  }

  public static void aWriteFromBeforeARetryDoesNotUndoIt() {
    QueueStage queue = withFailures(5);
    queue.retry(false);
    assertThat(queue.writeStateOfGeneration(0, 5)).isEqualTo(Errors.FENCED_STATE_EPOCH);
    assertThat(queue.member("b").fetch(9)).containsExactly(1L, 3L);
  }

  public static void aResetKeepsTheFailedRecordsBeforeItsOffset() {
    QueueStage queue = withFailures(5);
    queue.reset(5);
    assertThat(failed(queue)).isEqualTo("1, 3");
    queue.reset(2);
    assertThat(failed(queue)).isEqualTo("1");
    queue.retry(false);
    assertThat(queue.member("b").fetch(9)).containsExactly(1L, 2L, 3L, 4L);
  }

  public static void deletedFailedRecordsAreReportedUntilARetry() {
    QueueStage queue = withFailures(5);
    queue.call(AdminRequests.trim(new TopicPartition(JOBS, 0), 2));
    assertThat(queue.health()).contains("2 failed records; 1 can no longer be delivered");
    assertThat(queue.retry(false))
        .containsExactly(new ShareRetry.Partition(JOBS, 0, 2, 4, 1, 0, 1));
    assertThat(queue.member("b").fetch(9)).containsExactly(3L);
    assertThat(queue.retention()).isEmpty();
  }

  public static void discardingFailedRecordsLeavesLocksValid() {
    QueueStage queue = withFailures(5).produce(1);
    var member = queue.member("b");
    assertThat(member.fetch(9)).containsExactly(5L);
    queue.retry(true);
    member.acknowledge(ACCEPT, 5);
    assertThat(member.fetch(9)).isEmpty();
    assertThat(queue.retention()).isEmpty();
  }

  public static void onlyTheReleasesOfAShellWorkerBackOff() {
    QueueStage queue = queue(150);
    var shell = queue.member(ShellBackoff.CLIENT_ID);
    shell.fetch(1);
    shell.acknowledge(RELEASE, 0);
    var other = queue.member("java");
    assertThat(other.fetch(1)).containsExactly(1L);
    other.acknowledge(RELEASE, 1);
    // The waiting record does not hold the window of 100.
    assertThat(other.fetch(100)).startsWith(1L).endsWith(100L);
    other.acknowledge(ACCEPT, LongStream.rangeClosed(1, 100).toArray());
    other.acknowledge(ACCEPT, other.fetch(100).stream().mapToLong(it -> it).toArray());

    for (int seconds : new int[] {2, 20, 120, 600}) {
      queue.pass(seconds - 2);
      assertThat(shell.fetch(1)).isEmpty();
      var delivered = ShareRequests.deliveries(shell.start(it -> it.setMaxWaitMs(3_000)).get());
      assertThat(delivered).extracting(Delivery::offset).containsExactly(0L);
      shell.acknowledge(RELEASE, 0);
    }
    assertThat(failed(queue)).isEqualTo("0");
  }
}
