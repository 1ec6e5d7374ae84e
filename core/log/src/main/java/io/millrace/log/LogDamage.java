package io.millrace.log;

import io.millrace.log.segment.CorruptRange;
import io.millrace.log.segment.LogSegments;
import io.millrace.log.segment.Segment;
import io.millrace.log.shutdown.Integrity;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The corrupt ranges that recovery has found and that are not repaired yet. Their producers are
/// unknown, so the log refuses appends. Used under the log's guard.
final class LogDamage {
  private final LogSegments segments;
  private final List<CorruptRange> damage = new ArrayList<>();
  private volatile Integrity integrity = Integrity.WHOLE;

  LogDamage(LogSegments segments) {
    this.segments = segments;
  }

  boolean isEmpty() {
    return damage.isEmpty();
  }

  List<CorruptRange> ranges() {
    return List.copyOf(damage);
  }

  /// The maximum if there is no damage.
  long firstOffset() {
    return damage.isEmpty() ? Long.MAX_VALUE : damage.getFirst().firstOffset();
  }

  Integrity integrity() {
    return integrity;
  }

  /// What is left of the first damage; null when there is none.
  @Nullable CorruptRange first() {
    if (damage.isEmpty()) {
      return null;
    }
    CorruptRange first = damage.getFirst();
    Segment segment = segments.at(first.segmentOffset());
    if (segment != null) {
      for (CorruptRange left : segment.corruption().ranges()) {
        if (left.isRestOf(first)) {
          return left;
        }
      }
    }
    // Repaired, and not synced yet.
    return first;
  }

  /// Damage at the log's end. Only its bytes are there to tell how many offsets it has, so the log
  /// end is the least that can be. Null where the log ends with a sound batch.
  @Nullable CorruptRange atLogEnd() {
    if (damage.isEmpty()) {
      return null;
    }
    Segment active = segments.active();
    List<CorruptRange> corrupt = active.corruption().ranges();
    return corrupt.isEmpty()
            || corrupt.getLast().endPosition() != active.size()
            || damage.stream().noneMatch(corrupt.getLast()::isRestOf)
        ? null
        : corrupt.getLast();
  }

  /// A start has found it.
  void add(Segment segment, List<CorruptRange> found) {
    found.forEach(range -> damage.add(segment.corruption().add(range)));
    damage.sort(Comparator.comparingLong(CorruptRange::firstOffset));
  }

  /// What is deleted need not be repaired.
  void dropBelow(long offset) {
    if (!damage.isEmpty()) {
      damage.removeIf(range -> range.nextOffset() <= offset);
    }
  }

  /// @param lacking whether the log is shorter than it was when last synced
  void onRecovered(boolean lacking) {
    integrity = lacking ? Integrity.LACKING : isEmpty() ? Integrity.WHOLE : Integrity.DAMAGED;
  }

  /// A repair has found that the range has more offsets than recovery counted.
  void extend(CorruptRange repaired, long end) {
    damage.replaceAll(found -> found.isRestOf(repaired) ? found.reaching(end) : found);
  }

  void onRepaired(CorruptRange range) {
    damage.removeIf(range::isRestOf);
  }

  /// Damaged records that are truncated count as lost.
  void truncateTo(long offset) {
    if (damage.removeIf(range -> range.firstOffset() >= offset)) {
      integrity = Integrity.LACKING;
    }
  }
}
