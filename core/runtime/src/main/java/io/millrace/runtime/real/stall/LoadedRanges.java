package io.millrace.runtime.real.stall;

import io.millrace.runtime.DiskFile;
import io.millrace.runtime.real.kernel.LibC;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/// The ranges of one file that cold readers are loading or have just loaded. Residency is only a
/// guess, so a loop reads a loaded range without asking again. Thread-safe.
final class LoadedRanges {
  private static final int MAX_RANGES = 64;
  private static final long VALID_NANOS = 2_000_000_000L;

  private record Range(long position, int length) {}

  /// The time at which each load has ended.
  private final LinkedHashMap<Range, CompletableFuture<Long>> loads = new LinkedHashMap<>();

  synchronized boolean contains(long position, int length) {
    CompletableFuture<Long> load = loads.get(new Range(position, length));
    return load != null && load.isDone() && System.nanoTime() - load.resultNow() < VALID_NANOS;
  }

  /// Does nothing if the range is being loaded: all readers of a file wait for the same signal.
  synchronized void load(
      DiskFile file, long position, int length, Executor readers, Runnable then) {
    var range = new Range(position, length);
    CompletableFuture<Long> previous = loads.get(range);
    if (previous != null && !previous.isDone()) {
      return;
    }
    var load = new CompletableFuture<Long>();
    loads.putLast(range, load);
    if (loads.size() > MAX_RANGES) {
      loads.pollFirstEntry();
    }
    file.retain();
    readers.execute(() -> {
      try {
        if (LibC.supported()) {
          LibC.link(); // Until then, no range counts as resident.
        }
        file.read(ByteBuffer.allocate(length), position);
      } catch (IOException _) {
        // The loop's own read reports it.
      } finally {
        file.release();
        load.complete(System.nanoTime());
        then.run();
      }
    });
  }
}
