package io.millrace.simulation.audit.tier;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.SimpleRecord;

/// A `read_committed` consumer gets the same records before and after they are tiered.
public final class SameCommittedRecords {
  private SameCommittedRecords() {}

  /// A fetch has given the application these records for the offsets `[from, to)`.
  public static void fetched(History history, long from, long to, List<Record> records) {
    Map<Long, Record> visible = history.visible(from, to);
    int early = 0;
    for (Record record : records) {
      Record original = visible.get(record.offset());
      if (original == null) {
        original = history.onSeenEarly(record.offset());
        early++;
      }
      if (original == null || !new SimpleRecord(original).equals(new SimpleRecord(record))) {
        throw history.broken(
            SameCommittedRecords.class,
            "a fetch at " + from + " shows " + record + ", which was aborted or never written");
      }
    }
    if (!history.settings().compacted && records.size() - early < visible.size()) {
      throw history.broken(
          SameCommittedRecords.class,
          "a fetch at " + from + " hides " + missing(history, from, to, records));
    }
  }

  static Collection<Record> missing(History history, long from, long to, List<Record> records) {
    Map<Long, Record> missing = new TreeMap<>(history.visible(from, to));
    records.forEach(record -> missing.remove(record.offset()));
    return missing.values();
  }
}
