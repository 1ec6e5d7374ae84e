package io.millrace.linking.tail;

import io.millrace.admin.link.LedgerEntry;
import io.millrace.admin.plan.Risk;
import io.millrace.replication.remote.RemoteLog.Range;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.KafkaStorageException;

/// The remote offsets that keep one leader from saving a tail. They are skipped only if the link is
/// resumed with consent after an attempt has reported them. Used by one attempt at a time.
final class UnreadableRanges {
  final int leaderEpoch;
  private final Supplier<LedgerEntry> lastEntry;

  /// End offsets by start offset.
  private final NavigableMap<Long, Long> accepted = new TreeMap<>();

  private final List<Range> found = new ArrayList<>();
  private List<Range> reported = List.of();
  private int ledgerSequence;

  UnreadableRanges(int leaderEpoch, Supplier<LedgerEntry> lastEntry) {
    this.leaderEpoch = leaderEpoch;
    this.lastEntry = lastEntry;
  }

  void beginAttempt() {
    if (!reported.isEmpty()
        && lastEntry.get() instanceof LedgerEntry last
        && last.sequence() > ledgerSequence
        && last.cause() == LedgerEntry.Cause.RESUME
        && last.accepts(Risk.Kind.LOSES_RECORDS)) {
      reported.forEach(range -> accepted.put(range.from(), range.to()));
    }
    found.clear();
  }

  /// The end of the accepted range that has this offset, or else the offset.
  long skip(long offset) {
    var range = accepted.floorEntry(offset);
    return range == null ? offset : Math.max(offset, range.getValue());
  }

  void add(Range range) {
    found.add(range);
  }

  /// Fails the attempt if it has found any range, so that the status shows all at once.
  void requireNone() {
    if (found.isEmpty()) {
      return;
    }
    if (!found.equals(reported)) {
      ledgerSequence = lastEntry.get().sequence();
      reported = List.copyOf(found);
    }
    throw new KafkaStorageException(
        "The diverged records cannot be saved: "
            + found.stream().mapToLong(range -> range.to() - range.from()).sum()
            + " offset(s) from "
            + found.getFirst().from()
            + " to "
            + (found.getLast().to() - 1)
            + " are in missing or damaged remote segments of this cluster. Put the objects back."
            + " To save only the other records, pause the link and resume it with --accept loses-records.");
  }
}
