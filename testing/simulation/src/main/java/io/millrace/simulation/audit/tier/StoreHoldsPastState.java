package io.millrace.simulation.audit.tier;

import io.millrace.simulation.audit.InvariantBroken;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.SimpleRecord;

/// A restore from the store alone gives the state that the partition had when its log ended at the
/// last remote offset.
public final class StoreHoldsPastState {

  private StoreHoldsPastState() {}

  /// @param restored the records of `[from, to)` that a `read_committed` consumer would get
  public static void check(History history, long from, long to, List<Record> restored) {
    List<Record> committed = history.committedAt(from, to);
    Map<Object, Record> expected = state(history, committed);
    for (Map.Entry<Object, Record> entry : state(history, restored).entrySet()) {
      Record record = entry.getValue();
      Record original = expected.remove(entry.getKey());
      if (original == null || !new SimpleRecord(original).equals(new SimpleRecord(record))) {
        throw failed(
            history, "up to " + to + " returns the deleted, replaced or aborted " + record);
      }
    }
    if (!expected.isEmpty()) {
      throw failed(history, "up to " + to + " lacks " + expected.values());
    }
  }

  public static InvariantBroken failed(History history, String how) {
    return history.broken(StoreHoldsPastState.class, "a restore " + how);
  }

  /// The latest value by key for a compacted topic, otherwise every record by offset.
  private static Map<Object, Record> state(History history, List<Record> records) {
    boolean compacted = history.settings().compacted;
    Map<Object, Record> state = new LinkedHashMap<>();
    records.forEach(
        record -> state.put(compacted ? record.key() : (Object) record.offset(), record));
    state.values().removeIf(record -> !record.hasValue());
    return state;
  }
}
