package io.millrace.directories;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.virtual.FakeClock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class FlushQueueTest {

  private static final TopicPartition FIRST = new TopicPartition("t", 0);
  private static final TopicPartition SECOND = new TopicPartition("t", 1);

  private final ArrayDeque<Runnable> jobs = new ArrayDeque<>();
  private final List<TopicPartition> synced = new ArrayList<>();
  private long syncNanos;
  private long now;

  private final FlushQueue queue = new FlushQueue(jobs::add, new FakeClock(() -> now), this::sync);

  /// Whoever hears of a sync appends again at once.
  private void sync(TopicPartition partition) {
    now += syncNanos;
    synced.add(partition);
    if (synced.size() < 1_000) {
      queue.request(partition);
    }
  }

  private void runAll() {
    for (Runnable job = jobs.poll(); job != null; job = jobs.poll()) {
      job.run();
    }
  }

  @Test
  void whatIsQuicklyDoneDoesNotWaitForTheLastOfManySlowSyncs() {
    syncNanos = 8_000_000;
    queue.request(FIRST);
    queue.request(SECOND);
    List<Integer> before = new ArrayList<>();
    jobs.add(() -> before.add(synced.size()));
    runAll();
    assertThat(before).containsExactly(2);
    assertThat(synced).hasSizeBetween(1_000, 1_001);
  }

  @Test
  void aQuickDiskIsNotLeftForEachLog() {
    syncNanos = 100_000;
    queue.request(FIRST);
    jobs.remove().run();
    assertThat(synced).hasSize(20);
    runAll();
    assertThat(synced).hasSize(1_000);
  }
}
