package io.millrace.runtime.real;

import java.util.concurrent.TimeUnit;
import jdk.jfr.Category;
import jdk.jfr.Description;
import jdk.jfr.Event;
import jdk.jfr.FlightRecorder;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;
import jdk.jfr.Timespan;

/// The stalls of one event loop: turns of 10 ms or more. A turn lasts from one poll of the sockets
/// to the next, without the wait, so it bounds the time that a ready request is not seen.
///
/// The loop records, and any thread reads. A shorter turn takes no lock.
public final class LoopStalls {
  static final long MIN_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
  static final long WINDOW_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final String thread;
  private long count;
  private long window;
  private long longestNanos;
  private long previousLongestNanos;

  /// @param longestNanos in the last one to two minutes; 0 without a stall
  public record Summary(String thread, long count, long longestNanos) {}

  LoopStalls(String thread) {
    this.thread = thread;
  }

  void onTurn(long startNanos, long endNanos) {
    if (endNanos - startNanos >= MIN_NANOS) {
      record(endNanos - startNanos, endNanos);
      // Loading an event class would otherwise start parts of Flight Recorder.
      if (FlightRecorder.isInitialized()) {
        StallEvent.emit(endNanos - startNanos);
      }
    }
  }

  private synchronized void record(long nanos, long nowNanos) {
    advance(nowNanos);
    count++;
    longestNanos = Math.max(longestNanos, nanos);
  }

  synchronized Summary summary(long nowNanos) {
    advance(nowNanos);
    return new Summary(thread, count, Math.max(longestNanos, previousLongestNanos));
  }

  private void advance(long nowNanos) {
    long current = Math.floorDiv(nowNanos, WINDOW_NANOS);
    if (count == 0 || current > window) {
      previousLongestNanos = current == window + 1 ? longestNanos : 0;
      longestNanos = 0;
      window = current;
    }
  }

  @Name("millrace.LoopStall")
  @Label("Loop Stall")
  @Description("An event loop has ended a turn of 10 ms or more")
  @Category("Millrace")
  @StackTrace(false)
  private static final class StallEvent extends Event {
    @Label("Length")
    @Timespan
    @SuppressWarnings("UnusedVariable") // Read by Flight Recorder.
    long length;

    static void emit(long nanos) {
      var event = new StallEvent();
      event.length = nanos;
      event.commit();
    }
  }
}
