package io.millrace.replication.frame;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.concurrency.Explores;
import io.millrace.concurrency.FakeFiles;
import io.millrace.concurrency.Threads;
import io.millrace.runtime.DiskFile;
import io.millrace.runtime.EventLoop;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntConsumer;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;

/// Partitions fill their slots on any thread, while the stream's loop sends the rows.
public final class FrameScenarios {

  private static final Join EMPTY_LOG = new Join(Uuid.ZERO_UUID, 0, 0, 0, -1, 0, 0, false);

  private FrameScenarios() {}

  @Explores({FrameQueue.class, LeaderSlot.class})
  public static void everyBatchIsSentOnceAndNoWakeupIsLost() {
    Threads threads = new Threads();
    EventLoop loop = threads.newLoop();
    var queue = new FrameQueue(() -> {});
    queue.maxRowBytes = 100;
    var frame = new FrameWriter();
    Runnable send =
        () -> {
          for (int frames = 1; queue.isDue(Urgency.DEFERRABLE); frames++) {
            assertThat(frames).as("at most one frame for each append").isLessThanOrEqualTo(4);
            queue.drainTo(frame, 100);
          }
        };
    DiskFile file = FakeFiles.reporting(_ -> {});
    IntConsumer appendTwice =
        number -> {
          var slot = new LeaderSlot(queue, number, EMPTY_LOG);
          for (int offset = 0; offset < 2; offset++) {
            if (slot.offer(offset, offset + 1, file, offset, 1, true)) {
              loop.execute(send);
            }
          }
        };

    loop.execute(send);
    threads.run(() -> appendTwice.accept(0), () -> appendTwice.accept(1));

    long[] sent = new long[2];
    for (int i = 0; i < frame.count(); i++) {
      Row row = frame.row(i);
      assertThat(row.startOffset).isEqualTo(sent[row.slot]).isEqualTo(row.position);
      sent[row.slot] += row.length;
      assertThat(row.endOffset).isEqualTo(sent[row.slot]);
    }
    assertThat(sent).containsExactly(2, 2);
  }

  @Explores({FrameQueue.class, LeaderSlot.class})
  public static void aTickLosesNeitherADeferredBatchNorTheWakeupOfAFullFrame() {
    Threads threads = new Threads();
    EventLoop loop = threads.newLoop();
    var queue = new FrameQueue(() -> {});
    var ticks = new FrameTicks(queue, () -> 1, 0);
    var frame = new FrameWriter();
    LongConsumer poll =
        nowNanos -> {
          for (int frames = 1; ticks.isDue(Urgency.DEFERRABLE, nowNanos); frames++) {
            assertThat(frames).as("at most one frame for each append").isLessThanOrEqualTo(2);
            queue.drainTo(frame, 100);
          }
        };
    DiskFile file = FakeFiles.reporting(_ -> {});
    IntConsumer append =
        number -> {
          var slot = new LeaderSlot(queue, number, EMPTY_LOG);
          if (slot.offer(0, 1, file, 0, number == 0 ? 16_384 : 1, true)) {
            loop.execute(() -> poll.accept(0));
          }
        };
    loop.execute(() -> poll.accept(0));
    threads.run(() -> append.accept(0), () -> append.accept(1));

    assertThat(slotsOf(frame)).contains(0);
    poll.accept(ticks.nextPollNanos(100_000_000));
    assertThat(slotsOf(frame)).containsExactlyInAnyOrder(0, 1);
  }

  private static int[] slotsOf(FrameWriter frame) {
    return IntStream.range(0, frame.count()).map(i -> frame.row(i).slot).toArray();
  }

  @Explores({FrameQueue.class, LeaderSlot.class})
  public static void aClosedSlotReleasesItsFileOnce() {
    var slot = new LeaderSlot(new FrameQueue(() -> {}), 0, EMPTY_LOG);
    List<String> calls = new CopyOnWriteArrayList<>();
    DiskFile file = FakeFiles.reporting(calls::add);

    new Threads()
        .run(() -> slot.offer(0, 1, file, 0, 1, true), () -> slot.close(Fallback.ROLE_CHANGED));

    assertThat(calls).containsExactly("release");
  }
}
