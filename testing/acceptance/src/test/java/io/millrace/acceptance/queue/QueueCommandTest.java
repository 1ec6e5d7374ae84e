package io.millrace.acceptance.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Broker;
import io.millrace.acceptance.harness.Millrace;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// `consume --share-group` accepts only jobs that were processed.
@OnlyMillrace
class QueueCommandTest {
  @RegisterExtension static final Broker broker = JobQueue.broker();

  private final JobQueue queue =
      JobQueue.create(broker.clients(), "share.record.lock.duration.ms=8000");

  @Test
  void execAcceptsOnlyOnSuccess() {
    queue.set("share.retry.backoff.ms=1").send("$(exit 9)");
    assertThat(consume("--exec no-such-command").exitCode()).isEqualTo(2);
    var run = consume("-n 2 --exec 'echo \"$(cat)#$JOB_DELIVERY\"; [ $JOB_DELIVERY = 3 ]'");
    assertThat(run.expectSuccess().lines()).containsExactly("$(exit 9)#2", "$(exit 9)#3");
    queue.awaitLag(0);
  }

  @Test
  void aFailingCommandBacksOffWhileOtherJobsRun() {
    queue.send("bad", "a", "b");
    var run =
        consume("-n 4 --prefetch 3 --exec 'echo $JOB_KEY#$JOB_DELIVERY; [ $JOB_OFFSET != 0 ]'");
    assertThat(run.expectSuccess().lines())
        .containsExactlyInAnyOrder("key-bad#1", "key-a#1", "key-b#1", "key-bad#2");
    queue.awaitLag(1);
  }

  @Test
  void exhaustedJobsAreNamedAndGoToTheirGroupAgain() {
    JobQueue other = JobQueue.on(broker.clients(), queue.topic());
    queue.set("share.retry.backoff.ms=1", "share.delivery.count.limit=2").send("a", "b", "c");
    assertThat(other.accept(3)).hasSize(3);
    consume("-n 5 --exec '[ $JOB_OFFSET = 1 ]'").expectSuccess();
    assertThat(group("describe")).contains("lag 0", "2 failed records (offsets 0, 2)");
    assertThat(group("retry")).contains("2 failed records to deliver again");
    queue.awaitLag(0);

    group("retry --execute");
    assertThat(queue.accept(2)).containsExactly("a#1", "c#1");
    assertThat(group("describe")).doesNotContain("failed");
    other.awaitLag(0);
  }

  @Test
  void describeNamesTheKeyThatHoldsUpMost() {
    queue
        .set("share.order=key", "share.retry.schedule=1h")
        .send("\033[2J", "\033[2J", "b", "\033[2J");
    consume("-n 2 --exec '[ $JOB_KEY = key-b ]'").expectSuccess();
    assertThat(group("describe"))
        .contains("waiting for their key 2", "offset 0 of key", "holds up 2 records")
        .doesNotContain("\033");
  }

  /// Each command waits until all three have started.
  @Test
  void parallelJobsRunAtTheSameTime(@TempDir Path started) {
    queue.send("a", "b", "c");
    String job = "cd %s; touch $JOB_KEY; until [ $(ls | wc -l) = 3 ]; do sleep 0.1; done";
    consume("-n 3 --parallel 3 --exec '" + job.formatted(started) + "'").expectSuccess();
    queue.awaitLag(0);
  }

  @Test
  void aLimitBetweenBatchesCostsNoOtherJobADelivery(@TempDir Path folder) throws IOException {
    queue.send(IntStream.range(0, 520).mapToObj(Integer::toString).toArray(String[]::new));
    consume("-n 519 > " + folder.resolve("jobs")).expectSuccess();
    assertThat(Files.readAllLines(folder.resolve("jobs"))).hasSize(519).doesNotHaveDuplicates();
    assertThat(queue.accept(1)).containsExactly("519#1");
  }

  @Test
  void aJobThatOutlastsItsLockIsDeliveredOnce() {
    queue.send("slow", "next");
    var run = consume("-n 2 --exec 'echo $JOB_DELIVERY; [ $JOB_OFFSET = 1 ] || sleep 10'");
    assertThat(run.lines()).containsExactly("1", "1");
    assertThat(run.expectSuccess().err()).doesNotContain("delivered again");
    queue.awaitLag(0);
  }

  @Test
  void aReaderThatHangsAndEndsLeavesTheUnreadJob() {
    queue.send("read", "unread");
    consume("| { read job; sleep 6; }");
    assertThat(queue.accept(1)).singleElement().asString().startsWith("unread#");
  }

  @Test
  void everyJobOfACompactedTopicReachesAPipe() {
    var run = consume(compacted(), "-n 5 --idle-timeout 60 -f '%o\\n' | cat");
    assertThat(run.expectSuccess().lines()).containsExactly("0", "300", "598", "599", "600");
  }

  /// After a response that has only gaps, Kafka's client fetches no more until its next poll.
  @Test
  void everyPollForOneJobOfACompactedTopicGetsOne() {
    JobQueue compacted = compacted();
    try (var worker =
        compacted.worker("share.acquire.mode", "record_limit", "max.poll.records", 1)) {
      for (long offset : List.of(0L, 300L, 598L, 599L, 600L)) {
        var jobs = worker.poll(Duration.ofSeconds(60));
        assertThat(jobs).extracting(ConsumerRecord::offset).containsExactly(offset);
        jobs.forEach(worker::acknowledge);
        JobQueue.commit(worker);
      }
    }
    compacted.awaitLag(0);
  }

  /// A batch of 600 offsets with four records, and one more record.
  private static JobQueue compacted() {
    var settings =
        Map.of("cleanup.policy", "compact", "segment.ms", "1", "min.cleanable.dirty.ratio", "0");
    String topic = broker.clients().topic("compacted", 1, settings);
    String[] values = new String[600];
    Arrays.setAll(values, i -> i % 300 == 0 ? "single-" + i : "repeated-" + i % 2);
    JobQueue queue = JobQueue.on(broker.clients(), topic).send(values).send("last");
    Await.untilTrue("compaction", () -> broker.clients().readAll(topic).size() == 5);
    return queue;
  }

  private Program.Ended consume(String rest) {
    return consume(queue, rest);
  }

  private String group(String verb) {
    return millrace(queue, "group " + verb + " \"$2\" -b \"$3\"").expectSuccess().out();
  }

  private static Program.Ended consume(JobQueue queue, String rest) {
    return millrace(queue, "consume \"$1\" --share-group \"$2\" -b \"$3\" " + rest);
  }

  private static Program.Ended millrace(JobQueue queue, String words) {
    return Program.of(
            Path.of("/bin/sh"),
            "-c",
            "\"$0\" " + words,
            Millrace.launcher().toString(),
            queue.topic(),
            queue.group(),
            broker.bootstrap())
        .run();
  }
}
