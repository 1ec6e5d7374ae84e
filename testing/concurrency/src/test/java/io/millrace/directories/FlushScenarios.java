package io.millrace.directories;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.concurrency.Explores;
import io.millrace.concurrency.Threads;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.TopicPartition;

/// Group commit.
public final class FlushScenarios {
  private FlushScenarios() {}

  @Explores(FlushQueue.class)
  public static void everyAppendIsFollowedByASync() {
    Threads threads = new Threads();
    AtomicInteger appended = new AtomicInteger();
    AtomicInteger synced = new AtomicInteger();
    FlushQueue queue =
        new FlushQueue(
            threads,
            threads,
            new FlushQueue.Syncs() {
              @Override
              public void flush(TopicPartition partition) {
                int covered = appended.get();
                Threads.maySwitch();
                synced.set(covered);
              }

              @Override
              public boolean canFlushTogether(int logs) {
                return false;
              }

              @Override
              public void flushTogether(List<TopicPartition> partitions, Runnable done) {
                throw new AssertionError("a round of one log");
              }
            });
    Runnable append =
        () -> {
          appended.incrementAndGet();
          queue.request(new TopicPartition("orders", 0));
        };
    append.run();
    append.run();
    threads.run(append, append);
    assertThat(synced).hasValue(4);
  }
}
