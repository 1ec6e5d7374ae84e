package io.millrace.log.history;

import io.millrace.log.history.Comparison.NeedBatches;
import io.millrace.log.history.TrueHistory.Write;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.record.internal.MemoryRecords;

/// What is left of a history after a trim, compaction and corruption.
///
/// @param kept a bit for each offset that still has its record
/// @param unreadable an index into `batches`; -1 for none
record StoredCopy(TrueHistory history, int start, int kept, List<Batch> batches, int unreadable) {

  /// Compaction removes a batch without records, unless it is the last one.
  static List<StoredCopy> allOf(TrueHistory history) {
    List<StoredCopy> all = new ArrayList<>();
    for (int start = 0; start <= history.end(); start++) {
      for (int removed = 0; removed < 1 << history.end(); removed += 1 << start) {
        int kept = ~removed & ((1 << history.end()) - 1);
        List<Batch> batches = new ArrayList<>();
        for (Write write : history.writes()) {
          if (write.end() > start && (write.hasRecord(kept) || write.end() == history.end())) {
            batches.add(Batch.of(MemoryRecords.readableRecords(write.encode(kept)).firstBatch()));
          }
        }
        for (int unreadable = -1; unreadable < batches.size(); unreadable++) {
          all.add(new StoredCopy(history, start, kept, batches, unreadable));
        }
      }
    }
    return all;
  }

  Extent extent() {
    return new Extent(start, history.end());
  }

  /// A bit for each record at or above the start.
  int records() {
    return kept >> start << start;
  }

  int readableRecords() {
    if (unreadable < 0) {
      return records();
    }
    Batch batch = batches.get(unreadable);
    return records() & ~((1 << batch.nextOffset()) - (1 << batch.baseOffset()));
  }

  boolean isIntact() {
    return readableRecords() == (1 << history.end()) - 1;
  }

  /// Reads up to two batches, so that the reads of two copies end at different offsets.
  Comparison read(NeedBatches need) {
    int from = 0;
    while (from < batches.size() && batches.get(from).lastOffset() < need.offset()) {
      from++;
    }
    if (from == unreadable) {
      return need.onUnreadable(batches.get(from).nextOffset());
    }
    int to = Math.min(from + 2, unreadable > from ? unreadable : batches.size());
    return need.onRead(batches.subList(from, to));
  }

  @Override
  public String toString() {
    return "%s from %d, offsets %s, unreadable batch %d"
        .formatted(history.writes(), start, Integer.toBinaryString(kept), unreadable);
  }
}
