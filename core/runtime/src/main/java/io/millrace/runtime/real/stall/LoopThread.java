package io.millrace.runtime.real.stall;

import io.millrace.runtime.cache.WriteRing;
import io.millrace.runtime.real.kernel.TimeSlice;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The thread of a connection loop, which can abandon a disk call.
///
/// The loop is a virtual thread with one carrier. For a disk call it yields; the carrier makes the
/// call and resumes the loop, without a kernel context switch. If the call hangs, the [Watchdog]
/// resumes the loop on a new carrier, with its stack, locks and identity intact.
///
/// A loop that cannot yield hands the call to a helper thread and waits, with the same outcomes.
final class LoopThread {
  private static final ThreadLocal<@Nullable LoopThread> CURRENT = new ThreadLocal<>();

  /// Up to 1 MiB with the array's header, which is G1's smallest region.
  private static final int RING_BYTES =
      Math.clamp(Runtime.getRuntime().maxMemory() / 512, 64 << 10, (1 << 20) - 64);

  private final String name;
  private final Supplier<TimeSlice> slices;
  private final Watchdog watchdog;
  private final Semaphore finished = new Semaphore(0);
  private volatile LoopCall call = new LoopCall();

  // Published to the watchdog by the call's sequence number.
  private @Nullable Runnable continuation;
  private boolean onCarrier;

  // Used by the watchdog only.
  private long observedSequence;
  private int unchangedTicks;
  private int waitingTicks;

  /// Used by the loop only.
  boolean requiresCachedReads;

  private @Nullable WriteRing ring;

  LoopThread(String name, Supplier<TimeSlice> slices, Watchdog watchdog) {
    this.slices = slices;
    this.name = name;
    this.watchdog = watchdog;
  }

  /// Null on other threads.
  static @Nullable LoopThread current() {
    return CURRENT.get();
  }

  void start(Runnable loop, boolean virtual) {
    Runnable work =
        () -> {
          CURRENT.set(this);
          loop.run();
        };
    if (virtual) {
      Continuations.startPinned(name, next -> continuation = next, work);
      startCarrier();
    } else {
      Thread.ofPlatform().name(name).daemon().start(work);
    }
  }

  private void startCarrier() {
    Thread.ofPlatform().name(name).daemon().start(this::carry);
  }

  private void carry() {
    TimeSlice slice = slices.get();
    do {
      Runnable loop = Objects.requireNonNull(continuation);
      continuation = null;
      slice.maybeAsk();
      loop.run();
      onCarrier = true;
    } while (continuation != null && call.execute(watchdog));
  }

  /// On the loop.
  WriteRing ring() {
    if (ring == null) {
      ring = new WriteRing(RING_BYTES);
    }
    return ring;
  }

  LoopCall nextCall() {
    return call;
  }

  /// @return null if the call was abandoned
  @Nullable Object execute(Device device, CallKind kind, DiskAction<?> action, boolean mustSucceed)
      throws IOException {
    LoopCall current = call;
    current.prepare(device, kind, action, mustSucceed);
    onCarrier = false;
    if (Thread.currentThread().isVirtual()) {
      Continuations.yieldCarrier();
    }
    if (!onCarrier) {
      watchdog
          .helpers()
          .execute(() -> {
            if (current.execute(watchdog)) {
              finished.release();
            }
          });
      finished.acquireUninterruptibly();
    }
    return current.result();
  }

  /// Whether no call is running, and none has run since the last tick.
  boolean isIdle() {
    long sequence = call.sequence();
    return sequence == observedSequence && (sequence & 1) == 0;
  }

  /// Whether one call was running at both of the last two ticks.
  boolean isDelayed() {
    return unchangedTicks > 0 && (observedSequence & 1) == 1;
  }

  void onTick() {
    long sequence = call.sequence();
    unchangedTicks = sequence == observedSequence ? unchangedTicks + 1 : 0;
    observedSequence = sequence;
    if (!isDelayed()) {
      waitingTicks = 0;
    } else if (!call.isRunnable()) {
      waitingTicks++;
    }
    if (waitingTicks >= Watchdog.TIMEOUT_TICKS && call.abandon(sequence)) {
      call = new LoopCall();
      observedSequence = 0;
      if (onCarrier) {
        startCarrier();
      } else {
        finished.release();
      }
    }
  }
}
