package io.millrace.simulation.audit.tier;

import io.millrace.simulation.audit.InvariantBroken;
import java.util.Iterator;
import java.util.List;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;

/// Each offset from the log start to the high watermark can be read, and found by its time. The
/// bytes are those that were committed.
public final class EveryOffsetReadable {
  private EveryOffsetReadable() {}

  /// A fetch from the offset has brought these batches. Not for a compacted topic.
  public static void fetched(History history, long offset, List<RecordBatch> batches) {
    Iterator<RecordBatch> committed = history.batchesFrom(offset).iterator();
    for (RecordBatch batch : batches) {
      if (!committed.hasNext() || !committed.next().equals(batch)) {
        throw history.broken(
            EveryOffsetReadable.class,
            "a fetch at " + offset + " brings " + batch + ", which does not lie there");
      }
    }
  }

  /// A search for the time of a record has its answer.
  ///
  /// @param offset -1 for none
  public static void found(History history, Record sought, long offset) {
    String search = "the search for the time of offset " + sought.offset() + " finds " + offset;
    for (Record passed :
        history
            .visible(history.startOffset(), offset < 0 ? sought.offset() + 1 : offset)
            .values()) {
      if (passed.timestamp() >= sought.timestamp() && history.survivesCompaction(passed)) {
        throw history.broken(EveryOffsetReadable.class, search + ", and passes " + passed.offset());
      }
    }
    if (offset >= 0
        && history.batchesFrom(offset).stream()
            .limit(1)
            .noneMatch(batch -> batch.maxTimestamp() >= sought.timestamp())) {
      throw history.broken(EveryOffsetReadable.class, search + ", which is older");
    }
  }

  /// The faults are over, and a consumer does not get through.
  public static InvariantBroken stuck(Object readers) {
    return new InvariantBroken(EveryOffsetReadable.class, "not read to the end: " + readers);
  }
}
