package io.millrace.sharing;

import io.millrace.admin.report.ShareLimitUsage;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/// Bounds the memory of share groups on one broker. Thread-safe.
///
/// @param sessionPartitions the partitions of all sessions together
public record ShareLimits(
    Limit sessions, Limit sessionPartitions, Limit sharePartitions, Limit ranges) {
  public static final int PARTITIONS_PER_SESSION = 10_000;

  /// A share-partition with fewer ranges delivers new records even if others have used up
  /// [#ranges].
  public static final int GUARANTEED_RANGES = 16;

  /// Each kind of object may take about a sixteenth of the heap.
  public static ShareLimits of(int maxSessions, long heapBytes) {
    long bytes = heapBytes / 16;
    return new ShareLimits(
        new Limit(maxSessions),
        new Limit(bytes / 128),
        new Limit(bytes / 4096),
        new Limit(bytes / 128));
  }

  public List<ShareLimitUsage> usage() {
    return List.of(
        sessions.usage(ShareLimitUsage.SESSIONS),
        sessionPartitions.usage("session-partitions"),
        sharePartitions.usage("share-partitions"),
        ranges.usage("offset-ranges"));
  }

  /// A counter with a maximum.
  public static final class Limit {
    private final long max;
    private final AtomicLong used = new AtomicLong();

    Limit(long max) {
      this.max = max;
    }

    public boolean tryAcquire() {
      return used.getAndUpdate(count -> count < max ? count + 1 : count) < max;
    }

    /// Changes the count regardless of the maximum.
    public void add(long delta) {
      used.addAndGet(delta);
    }

    public boolean isReached() {
      return used.get() >= max;
    }

    public long used() {
      return used.get();
    }

    private ShareLimitUsage usage(String name) {
      return new ShareLimitUsage(name, used(), max);
    }
  }
}
