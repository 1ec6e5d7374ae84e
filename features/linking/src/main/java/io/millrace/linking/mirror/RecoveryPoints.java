package io.millrace.linking.mirror;

import java.util.NavigableMap;
import java.util.TreeMap;

/// The times at which a mirror partition was complete, by the end of its transactional batches. A
/// failover may truncate at any such batch beyond the closed cut, so the RPO counts from the last
/// time at which the complete log had none there. Thread-safe.
final class RecoveryPoints {
  static final long NEVER = Long.MIN_VALUE;

  // An omitted point can only raise the RPO.
  private static final int MAX_POINTS = 32;
  private static final long MIN_INTERVAL_NANOS = 50_000_000L;

  private final NavigableMap<Long, Long> points = new TreeMap<>();
  private long transactionalEnd = -1;

  /// @param completeNanos when the log was last complete before this fetch
  synchronized void onFetched(long newTransactionalEnd, long completeNanos, long cutOffset) {
    if (newTransactionalEnd < transactionalEnd) {
      points.clear();
    } else if (newTransactionalEnd > transactionalEnd && isDue(completeNanos)) {
      points.put(transactionalEnd, completeNanos);
      if (points.size() > MAX_POINTS) {
        boolean firstIsObsolete = points.headMap(cutOffset, true).size() > 1;
        points.remove(firstIsObsolete ? points.firstKey() : points.lastKey());
      }
    }
    transactionalEnd = newTransactionalEnd;
  }

  private boolean isDue(long completeNanos) {
    return completeNanos != NEVER
        && (points.isEmpty()
            || completeNanos - points.lastEntry().getValue() >= MIN_INTERVAL_NANOS);
  }

  synchronized void clear() {
    points.clear();
  }

  /// A failover at this cut keeps all records that the source had committed at the returned time.
  ///
  /// @param completeNanos when the whole log was last complete
  /// @return [#NEVER] if unknown
  synchronized long at(long cutOffset, long completeNanos) {
    if (transactionalEnd <= cutOffset) {
      return completeNanos;
    }
    var point = points.floorEntry(cutOffset);
    return point == null ? NEVER : point.getValue();
  }
}
