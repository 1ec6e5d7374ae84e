package io.millrace.admin.records.search;

import io.millrace.admin.records.view.RecordRow;
import java.util.Comparator;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// What was found and not told yet: the highest [Order#rank]s, and no more than are still wanted.
final class Findings {

  /// @param rank its place among those of other partitions
  record Finding(PartitionScan scan, long rank, long offset, RecordRow row) {}

  private record Place(long rank, int partition, long offsetRank) {}

  private static final Comparator<Place> BY_RANK =
      Comparator.comparingLong(Place::rank)
          .reversed()
          .thenComparingInt(Place::partition)
          .thenComparing(Comparator.comparingLong(Place::offsetRank).reversed());

  private final TreeMap<Place, Finding> waiting = new TreeMap<>(BY_RANK);
  private int room;

  /// @param wanted how many are told at most
  Findings(int wanted) {
    room = wanted;
  }

  /// @param row made only where there is room
  void add(PartitionScan scan, long rank, long offset, Supplier<RecordRow> row) {
    var place = new Place(rank, scan.partition, scan.order.rank(offset));
    if (waiting.size() >= room && BY_RANK.compare(place, waiting.lastKey()) > 0) {
      scan.onDropped(offset);
      return;
    }
    waiting.put(place, new Finding(scan, rank, offset, row.get()));
    if (waiting.size() > room) {
      drop(waiting.pollLastEntry().getValue());
    }
  }

  private static void drop(Finding finding) {
    finding.scan().onDropped(finding.offset());
  }

  /// The next match, if no partition can still have one that precedes it.
  ///
  /// @param frontier the highest rank that an unsearched record can have
  @Nullable Finding next(long frontier) {
    if (room == 0 || waiting.isEmpty() || waiting.firstKey().rank() < frontier) {
      return null;
    }
    room--;
    return waiting.pollFirstEntry().getValue();
  }

  boolean isFull() {
    return room == 0;
  }

  /// Leaves what was not told to the next search.
  void dropAll() {
    waiting.values().forEach(Findings::drop);
    waiting.clear();
  }
}
