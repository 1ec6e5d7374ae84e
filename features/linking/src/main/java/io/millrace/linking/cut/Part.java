package io.millrace.linking.cut;

import java.util.ArrayList;
import java.util.List;

/// The batches of one transaction in one log.
final class Part {

  enum State {
    OPEN,
    ABORTED,
    /// Committed at the source, and not in the cut yet.
    COMMITTED,
    /// In the cut that is being computed, unless a rule excludes it.
    CANDIDATE,
    KEPT
  }

  final TrackedLog log;
  final long producerId;
  final long firstOffset;
  final List<CommittedOffset> groupOffsets = new ArrayList<>();
  long lastOffset;
  long markerOffset;
  long markerSeenMs;
  State state = State.OPEN;

  Part(TrackedLog log, long producerId, long firstOffset) {
    this.log = log;
    this.producerId = producerId;
    this.firstOffset = firstOffset;
    this.lastOffset = firstOffset;
  }

  /// Whether a failover at this offset ends it as the source did.
  boolean isResolvedAt(long cut) {
    return switch (state) {
      case OPEN, COMMITTED -> false;
      case ABORTED -> true;
      case CANDIDATE, KEPT -> lastOffset < cut;
    };
  }
}
