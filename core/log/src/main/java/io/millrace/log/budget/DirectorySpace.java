package io.millrace.log.budget;

import io.millrace.runtime.Disk;
import io.millrace.runtime.DiskFullException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;

/// The free space of a log directory: the last measurement, minus the appends since. Thread-safe,
/// with one measurement at a time.
///
/// | free space | effect |
/// |---|---|
/// | twice the handover level | [#isLow]: space is reclaimed without delay |
/// | twice the floor, plus a second of appends | [#needsHandover]: other replicas take over |
/// | the floor | producers are refused |
/// | half of it, at most 4 MiB | followers stop, even if their ISR needs them: [#isExhausted] |
/// | a quarter, at most 512 KiB | offsets, markers and internal topics are refused |
public final class DirectorySpace {

  /// The kinds of writes, in the order in which they are refused.
  public enum Priority {
    PRODUCER,
    FOLLOWER,
    INTERNAL
  }

  private static final long FOLLOWER_FLOOR_BYTES = 4 << 20;
  private static final long INTERNAL_FLOOR_BYTES = 512 << 10;
  private static final long MIN_SEGMENT_BYTES = 1 << 20;
  private static final long MAX_COPY_BYTES_PER_SECOND = 1 << 30;
  private static final long MIN_HANDOVER_NANOS = 10_000_000_000L;

  /// More than a disk takes between two measurements. Above it, appends do not sum the counter.
  private static final long AMPLE_BYTES = 8L << 30;

  private record Sample(
      long nanos, long free, long total, long appended, long floor, long handover) {}

  private final Path path;
  private final BudgetSettings settings;
  private final LongAdder appended = new LongAdder();
  private final SpaceForecast forecast = new SpaceForecast();
  private final AtomicBoolean writeFailed = new AtomicBoolean();
  private final AtomicBoolean followerFailed = new AtomicBoolean();
  private volatile Runnable requestMeasurement = () -> {};
  private volatile Sample sample = new Sample(0, -1, -1, 0, 0, 0);
  private volatile long reclaimable;
  private volatile boolean handover;
  private volatile boolean full;
  private volatile boolean exhausted;
  private volatile long secondsUntilFull = -1;
  private long lastShortageNanos;
  private long lastExhaustedNanos;

  public DirectorySpace(Path path, BudgetSettings settings) {
    this.path = path;
    this.settings = settings;
  }

  /// @param request has [#measure] called soon. It runs under a log's guard.
  public void onOutdated(Runnable request) {
    requestMeasurement = request;
  }

  /// Queries the volume. The only method that blocks.
  ///
  /// @param reclaimableBytes are deleted before the volume fills
  public void measure(Disk disk, long nanos, long reclaimableBytes) throws IOException {
    Sample last = sample;
    long bytes = appended.sum();
    long free = disk.usableBytes(path);
    long total = disk.totalBytes(path);
    // Some FUSE file systems report no size. Only failed writes show that they are full.
    long floor = total == 0 ? 0 : settings.floorBytes(total);
    long perSecond =
        (long) ((bytes - last.appended) * 1e9 / Math.max(1e8, (double) (nanos - last.nanos)));
    long level =
        floor == 0
            ? 0
            : Math.max(2 * floor + Math.min(perSecond, total / 8), handover ? last.handover : 0);
    reclaimable = reclaimableBytes;
    sample = new Sample(nanos, free, total, bytes, floor, level);
    full = free < (full ? floor + floor / 8 : floor);
    boolean rejected = followerFailed.getAndSet(false);
    if (rejected) {
      exhausted = true;
      lastExhaustedNanos = nanos;
    } else if (!full && nanos - lastExhaustedNanos >= MIN_HANDOVER_NANOS) {
      exhausted = false;
    }
    if (writeFailed.getAndSet(false) || rejected || free < level) {
      handover = true;
      lastShortageNanos = nanos;
    } else if (free >= level + level / 4 && nanos - lastShortageNanos >= MIN_HANDOVER_NANOS) {
      handover = false;
    }
    secondsUntilFull =
        forecast.update(nanos, free + reclaimableBytes - floor, bytes, free < total / 10);
  }

  /// Admits a write. The write that crosses a limit is admitted, so that [#isFull] follows.
  public void require(Priority priority) throws DiskFullException {
    Sample last = sample;
    if (last.floor == 0 || last.free - last.handover > AMPLE_BYTES) {
      return;
    }
    long free = last.free - (appended.sum() - last.appended);
    if ((!handover && free < last.handover + (last.free - last.handover) / 2)
        || (!full && free < last.floor)) {
      requestMeasurement.run();
    }
    boolean refused =
        switch (priority) {
          case PRODUCER -> full || free < last.floor;
          case FOLLOWER -> free < Math.min(last.floor / 2, FOLLOWER_FLOOR_BYTES);
          case INTERNAL -> free <= Math.min(last.floor / 4, INTERNAL_FLOOR_BYTES);
        };
    if (refused) {
      throw new DiskFullException(path, BudgetSettings.MIN_FREE, last.floor);
    }
  }

  void onAppend(int bytes) {
    appended.add(bytes);
  }

  /// Another program may have filled the volume, or it has run out of inodes or quota.
  void onWriteFailed(Priority priority) {
    boolean follower = priority == Priority.FOLLOWER;
    (follower ? followerFailed : writeFailed).set(true);
    if (!(follower ? exhausted : handover)) {
      requestMeasurement.run();
    }
  }

  /// Only whole segments can be deleted, so one segment must not fill a small volume.
  long maxSegmentBytes() {
    Sample last = sample;
    return last.floor == 0 ? Long.MAX_VALUE : Math.max(MIN_SEGMENT_BYTES, last.total / 16);
  }

  /// Whether a volume can take a copy of this size without a handover, whose level the copy's own
  /// appends raise.
  public static boolean hasRoom(long totalBytes, long freeBytes, long floorBytes, long bytes) {
    long burst = Math.min(Math.min(bytes, MAX_COPY_BYTES_PER_SECOND), totalBytes / 8);
    return freeBytes - bytes >= 2 * floorBytes + burst;
  }

  /// The same for this directory, whose trash yields its space. True if its size is unknown.
  public boolean hasRoom(long bytes) {
    Sample last = sample;
    return last.total <= 0 || hasRoom(last.total, availableBytes(last), last.floor, bytes);
  }

  /// The used share of the volume after a copy of this size; 0 if its size is unknown.
  public double usedShareWith(long bytes) {
    Sample last = sample;
    return last.total <= 0 ? 0 : 1 - (double) (availableBytes(last) - bytes) / last.total;
  }

  private long availableBytes(Sample last) {
    return last.free + reclaimable - (appended.sum() - last.appended);
  }

  /// -1 before the first measurement.
  public long freeBytes() {
    return sample.free;
  }

  /// -1 before the first measurement.
  public long totalBytes() {
    return sample.total;
  }

  public long floorBytes() {
    return sample.floor;
  }

  /// The free space below which the directory [#isLow].
  public long lowBytes() {
    return 2 * sample.handover;
  }

  public boolean isLow() {
    return handover || (floorBytes() > 0 && freeBytes() < lowBytes());
  }

  public boolean needsHandover() {
    return handover;
  }

  /// Whether a follower's append has failed for lack of space, and the space has not returned.
  public boolean isExhausted() {
    return exhausted;
  }

  /// Whether producers are refused.
  public boolean isFull() {
    return full;
  }

  /// Until the floor is reached; -1 unless [SpaceForecast] expects that within a day.
  public long secondsUntilFull() {
    return secondsUntilFull;
  }
}
