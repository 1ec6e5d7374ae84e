package io.millrace.sharing.partition;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.millrace.coordination.share.ShareStateClient;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.Mailbox;
import io.millrace.runtime.Timer;
import io.millrace.sharing.ShareContext;
import io.millrace.sharing.letter.DeadLetterSender;
import java.nio.ByteBuffer;

/// The resources that the share-partitions of one loop have in common.
///
/// @param scratch holds batch headers during one step
public record ShareLoop(
    ShareContext context,
    Mailbox mailbox,
    ShareStateClient state,
    DeadLetterSender letters,
    LockHandover handover,
    ByteBuffer scratch) {
  private static final int SCRATCH_BYTES = 8 << 10;
  private static final long TICK_NANOS = MILLISECONDS.toNanos(10);
  private static final long MIN_ROUNDED_MS = 250;

  public static ShareLoop of(ShareContext context, EventLoop loop) {
    return new ShareLoop(
        context,
        new Mailbox(loop, () -> {}),
        new ShareStateClient(
            context.nodeId(), loop, context.coordinator(), context.peers(), context.image()),
        new DeadLetterSender(context, loop),
        new LockHandover(loop),
        ByteBuffer.allocateDirect(SCRATCH_BYTES));
  }

  public long nanos() {
    return context.world().clock().nanos();
  }

  public Timer scheduleMs(long delayMs, Runnable step) {
    return mailbox.loop().schedule(MILLISECONDS.toNanos(delayMs), step);
  }

  /// Long timeouts are rounded up to a common tick. A thousand idle workers then wake the loop a
  /// hundred times a second, instead of once per fetch.
  public Timer scheduleTimeout(long timeoutMs, Runnable step) {
    long delay = MILLISECONDS.toNanos(timeoutMs);
    long rounding = timeoutMs < MIN_ROUNDED_MS ? 0 : Math.floorMod(-(nanos() + delay), TICK_NANOS);
    return mailbox.loop().schedule(delay + rounding, step);
  }

  public void close() {
    state.close();
    letters.close();
  }
}
