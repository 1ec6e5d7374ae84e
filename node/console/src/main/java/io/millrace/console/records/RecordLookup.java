package io.millrace.console.records;

import io.millrace.admin.client.CallFailure;
import io.millrace.admin.records.read.Chunk;
import io.millrace.admin.records.read.Reach;
import io.millrace.admin.records.read.StoredRecord;
import io.millrace.admin.records.read.TopicReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.IsolationLevel;
import org.jspecify.annotations.Nullable;

/// One record, found by its offset.
///
/// @param transaction `aborted` or `open`; null for a record that all consumers get
record RecordLookup(StoredRecord record, @Nullable String transaction) {

  private static final int ATTEMPTS = 20;

  /// @throws CallFailure saying why there is none
  static RecordLookup of(TopicReader reader, Place place, Reach reach)
      throws CallFailure, IOException, InterruptedException {
    if (place.partition() >= reader.layout().partitions()) {
      throw CallFailure.notFound("Partition " + place.partition());
    }
    // A transaction that is still open hides what follows, too. Only a reader of everything gets
    // it.
    Chunk chunk = fetch(reader, place, IsolationLevel.READ_COMMITTED);
    boolean unstable = chunk.stableOffset() >= 0 && chunk.stableOffset() <= place.offset();
    if (unstable) {
      chunk = fetch(reader, place, IsolationLevel.READ_UNCOMMITTED);
    }
    List<StoredRecord> found = new ArrayList<>(1);
    Chunk.Result result = chunk.read(place.offset(), place.offset() + 1, reach, found::add);
    if (!found.isEmpty()) {
      StoredRecord record = found.getFirst();
      return new RecordLookup(record, record.aborted() ? "aborted" : unstable ? "open" : null);
    }
    throw new CallFailure(404, why(place, chunk, result));
  }

  private static Chunk fetch(TopicReader reader, Place place, IsolationLevel isolation)
      throws CallFailure, IOException, InterruptedException {
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      List<Chunk> chunks = reader.fetch(Map.of(place.partition(), place.offset()), 0, isolation);
      if (!chunks.isEmpty()) {
        return chunks.getFirst();
      }
      reader.refresh();
    }
    throw new CallFailure(
        503, "The leader of partition " + place.partition() + " does not respond");
  }

  private static String why(Place place, Chunk chunk, Chunk.Result result) {
    String where = "partition " + place.partition() + ", offset " + place.offset();
    if (!result.unreadable().isEmpty()) {
      return result.unreadable().getFirst().describe();
    }
    if (chunk.logStartOffset() > place.offset()) {
      return "The record at "
          + where
          + " is deleted: the partition begins at "
          + chunk.logStartOffset();
    }
    return "There is no record at "
        + where
        + ": it is not written yet, was compacted away, or marks"
        + " the end of a transaction";
  }
}
