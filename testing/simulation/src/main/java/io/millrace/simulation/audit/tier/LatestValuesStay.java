package io.millrace.simulation.audit.tier;

import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.record.internal.Record;

/// Compaction leaves the latest value of each key, keeps tombstones for `delete.retention.ms`, and
/// brings no deleted key back.
public final class LatestValuesStay {
  private LatestValuesStay() {}

  /// A fetch has brought these records for the offsets `[from, to)`.
  ///
  /// @param latestMs the latest time that a node's clock has shown
  public static void fetched(
      History history, long from, long to, List<Record> records, long latestMs) {
    for (Record missing : SameCommittedRecords.missing(history, from, to, records)) {
      boolean expired =
          !missing.hasValue() && latestMs - missing.timestamp() >= history.settings().tombstoneMs;
      if (!expired && !history.isSuperseded(missing, Long.MAX_VALUE)) {
        throw history.broken(
            LatestValuesStay.class,
            "a fetch at " + from + " lacks " + missing + ", the last of its key");
      }
    }
  }

  /// A consumer has read the whole topic at rest.
  public static void check(History history, List<Record> records, long endOffset) {
    Map<ByteBuffer, Record> table = new LinkedHashMap<>();
    records.forEach(record -> table.put(record.key(), record));
    for (Record last : table.values()) {
      if (last.hasValue() && history.isSuperseded(last, endOffset)) {
        throw history.broken(LatestValuesStay.class, last + " has outlived its tombstone");
      }
    }
  }
}
