package io.millrace.directories;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.virtual.FakeClock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class FlushQueueTest implements FlushQueue.Syncs {

  private static final int ROUND_LOGS = 100;

  private final ArrayDeque<Runnable> jobs = new ArrayDeque<>();
  private final List<TopicPartition> flushed = new ArrayList<>();
  private final List<List<TopicPartition>> rounds = new ArrayList<>();
  private Runnable endRound = () -> {};
  private long now;
  private final FlushQueue queue = new FlushQueue(jobs::add, new FakeClock(() -> now), this);

  @Override
  public void flush(TopicPartition partition) {
    flushed.add(partition);
  }

  @Override
  public boolean canFlushTogether(int logs) {
    return logs >= ROUND_LOGS;
  }

  @Override
  public void flushTogether(List<TopicPartition> partitions, Runnable done) {
    rounds.add(partitions);
    endRound = done;
  }

  private List<TopicPartition> request(String topic, int partitions) {
    var all = IntStream.range(0, partitions).mapToObj(i -> new TopicPartition(topic, i)).toList();
    all.forEach(queue::request);
    return all;
  }

  private void runAll() {
    for (Runnable job = jobs.poll(); job != null; job = jobs.poll()) {
      job.run();
    }
  }

  @Test
  void requestsForOneLogShareItsFlush() {
    var logs = request("t", 3);
    request("t", 3);
    runAll();
    assertThat(flushed).isEqualTo(logs);
    assertThat(rounds).isEmpty();
  }

  @Test
  void noLogWaitsForARoundThatHangs() {
    var logs = request("t", ROUND_LOGS);
    assertThat(jobs).hasSize(FlushQueue.RUNNERS);
    runAll();
    assertThat(rounds).containsExactly(logs);
    assertThat(flushed).isEqualTo(logs.reversed());
  }

  @Test
  void aLaterRequestOvertakesTheLogsOfARound() {
    request("t", ROUND_LOGS);
    jobs.remove().run();
    var later = request("later", 1);
    jobs.remove().run();
    assertThat(flushed.getLast()).isEqualTo(later.getFirst());
    now += 7;
    assertThat(queue.backlogNanos()).isEqualTo(7);
  }

  @Test
  void oneRoundRunsAtATime() {
    request("first", ROUND_LOGS);
    runAll();
    request("second", ROUND_LOGS);
    runAll();
    endRound.run();
    var third = request("third", ROUND_LOGS);
    runAll();
    assertThat(rounds).hasSize(2).endsWith(third);
    assertThat(flushed).hasSize(3 * ROUND_LOGS);
  }
}
