package io.millrace.coordination.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.concurrency.Explores;
import io.millrace.concurrency.Threads;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.coordinator.common.runtime.CoordinatorEvent;

/// Requests reach a coordinator's loop from other loops.
public final class ShardScenarios {
  private ShardScenarios() {}

  private record Event(TopicPartition key, AtomicInteger runs) implements CoordinatorEvent {
    @Override
    public void run() {
      runs.incrementAndGet();
    }

    @Override
    public void complete(Throwable failure) {}

    @Override
    public long createdTimeMs() {
      return 0;
    }
  }

  @Explores(ShardLoop.class)
  public static void everyEventRunsOnce() {
    Threads threads = new Threads();
    var loop = new ShardLoop(threads.newLoop());
    var event = new Event(new TopicPartition("offsets", 0), new AtomicInteger());
    loop.addLast(event);
    threads.run(() -> loop.addLast(event), () -> loop.addFirst(event));
    assertThat(event.runs).hasValue(3);
  }
}
