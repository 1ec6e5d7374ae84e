package io.millrace.log.writeback;

import io.millrace.runtime.Clock;
import io.millrace.runtime.DiskFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The appends of one log directory that its device has not taken yet. A thread of its own hands
/// them over, the oldest first. A monitor, which a log enters once a MiB.
///
/// | share of the limit | what happens |
/// |---|---|
/// | any | the thread wakes every second, and goes on until nothing is left |
/// | a quarter | the thread wakes at once |
/// | a half | the device gets each range at once, instead of piece by piece |
/// | three quarters | a [Brake] slows the busiest logs |
public final class Backlog {

  private static final Logger LOG = LoggerFactory.getLogger(Backlog.class);

  private static final int REPORTED_BYTES = 1 << 20;

  /// Long ranges keep files in few extents, and the heads of a disk in place.
  private static final int RANGE_BYTES = 32 << 20;

  /// The brake needs small steps, so a small limit has shorter ranges.
  private static final int LEAST_RANGES = 64;

  private static final long LIMIT_NANOS = 1_000_000_000L;
  private static final long WARNING_NANOS = 60_000_000_000L;

  /// Holds no reference to its file: the pages of a deleted segment need no device.
  private static final class Range {
    final DiskFile file;
    final long start;
    final long begunNanos;
    long end;

    Range(DiskFile file, long start, long begunNanos) {
      this.file = file;
      this.start = start;
      this.end = start;
      this.begunNanos = begunNanos;
    }
  }

  private final Path directory;
  private final LongSupplier limit;
  private final Supplier<Executor> newThread;
  private final Clock clock;
  private final ArrayDeque<Range> ranges = new ArrayDeque<>();

  /// Each file's last range, until the thread takes it.
  private final Map<DiskFile, Range> growing = new LinkedHashMap<>();

  private @Nullable Executor thread;
  private long bytes;
  private long limitBytes = Long.MAX_VALUE;
  private boolean knowsLimit;
  private boolean working;
  private volatile int reportedBytes = REPORTED_BYTES;
  private volatile @Nullable Brake brake;

  // The thread's.
  private long nextLimitNanos;
  private long nextWarningNanos;

  /// @param limit the directory's share of [io.millrace.runtime.Disk#dirtyLimit]; may block
  /// @param newThread asked at the first range. Workers would not do: a few slow disks take them
  ///   all.
  public Backlog(Path directory, LongSupplier limit, Supplier<Executor> newThread, Clock clock) {
    this.directory = directory;
    this.limit = limit;
    this.newThread = newThread;
    this.clock = clock;
    this.nextLimitNanos = clock.nanos();
    this.nextWarningNanos = nextLimitNanos;
  }

  public synchronized long bytes() {
    return bytes;
  }

  /// Null while the device keeps up.
  @Nullable Brake brake() {
    return brake;
  }

  public boolean isBraking() {
    return brake != null;
  }

  /// So much a log gathers before it calls [#add].
  int reportedBytes() {
    return reportedBytes;
  }

  long nanos() {
    return clock.nanos();
  }

  synchronized void add(DiskFile file, long start, long end) {
    Range range = growing.get(file);
    if (range == null
        || range.end != start
        || end - range.start > Math.min(RANGE_BYTES, limitBytes / LEAST_RANGES)) {
      range = new Range(file, start, clock.nanos());
      ranges.add(range);
      growing.put(file, range);
    }
    range.end = end;
    bytes += end - start;
    adjustBrake();
    if (bytes >= limitBytes / 4 || !knowsLimit) {
      wake();
    }
  }

  private void adjustBrake() {
    Range oldest = ranges.peek();
    brake =
        oldest == null
            ? null
            : Brake.at((double) bytes / limitBytes, clock.nanos() - oldest.begunNanos);
  }

  /// To be called every second.
  public synchronized void wake() {
    if (!working && !ranges.isEmpty()) {
      working = true;
      thread().execute(this::handOverNext);
    }
  }

  private synchronized Executor thread() {
    if (thread == null) {
      thread = newThread.get();
    }
    return thread;
  }

  private void handOverNext() {
    Range next = next();
    if (next != null) {
      reviewLimit(clock.nanos());
      handOver(next);
      thread().execute(this::handOverNext);
    }
  }

  private void reviewLimit(long now) {
    if (now - nextLimitNanos >= 0) {
      nextLimitNanos = now + LIMIT_NANOS;
      setLimit(limit.getAsLong());
    }
    if (isBraking() && now - nextWarningNanos >= 0) {
      nextWarningNanos = now + WARNING_NANOS;
      LOG.warn(
          "the disk of {} is {} MB behind: writes to the busiest partitions are throttled",
          directory,
          bytes() / 1_000_000);
    }
  }

  private synchronized void setLimit(long now) {
    limitBytes = now;
    knowsLimit = true;
    reportedBytes = Math.clamp(now / LEAST_RANGES, 1, REPORTED_BYTES);
    adjustBrake();
  }

  /// With null, the thread sleeps.
  private synchronized @Nullable Range next() {
    Range oldest = ranges.peek();
    if (oldest == null) {
      working = false;
    } else {
      growing.remove(oldest.file, oldest);
    }
    return oldest;
  }

  private void handOver(Range range) {
    try {
      if (isFarBehind()) {
        // A disk behind a network needs several requests in flight for its full rate.
        range.file.beginWriteBack(range.start, range.end);
      }
      range.file.writeBack(range.start, range.end);
    } catch (IOException e) {
      // Where records are lost, the file's next sync fails, and takes the directory offline.
      LOG.debug("a write-back in {} has failed", directory, e);
    }
    onHandedOver(range);
  }

  private synchronized boolean isFarBehind() {
    return bytes >= limitBytes / 2;
  }

  private synchronized void onHandedOver(Range range) {
    ranges.remove();
    bytes -= range.end - range.start;
    adjustBrake();
  }
}
