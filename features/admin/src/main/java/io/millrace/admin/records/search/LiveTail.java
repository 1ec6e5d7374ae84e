package io.millrace.admin.records.search;

import io.millrace.admin.client.CallFailure;
import io.millrace.admin.records.read.Chunk;
import io.millrace.admin.records.read.Reach;
import io.millrace.admin.records.read.StoredRecord;
import io.millrace.admin.records.read.TopicReader;
import io.millrace.admin.records.view.RecordRow;
import io.millrace.admin.records.view.TopicView;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.IsolationLevel;

/// New records as they come. Nobody reads more than a few hundred a second: of more, the newest
/// ones are told, and how many are not.
public final class LiveTail {

  private static final int WAIT_MS = 500;
  private static final int MOST_AT_ONCE = 100;

  private final TopicReader reader;
  private final TopicView view;
  private final Query query;
  private final Search.Listener listener;
  private final long beganMs = System.currentTimeMillis();

  public LiveTail(TopicReader reader, TopicView view, Query query, Search.Listener listener) {
    this.reader = reader;
    this.view = view;
    this.query = query;
    this.listener = listener;
  }

  /// Tells until nobody listens.
  public void run(BooleanSupplier goesOn) throws CallFailure, IOException, InterruptedException {
    List<Integer> partitions = query.partitionsOf(reader.layout().partitions());
    Map<Integer, Long> offsets = new HashMap<>(reader.offsets(partitions, OffsetSpec.latest()));
    long searched = 0;
    long found = 0;
    while (goesOn.getAsBoolean()) {
      NewestRecords newest = new NewestRecords();
      long before = searched;
      List<Chunk> chunks = reader.fetch(offsets, WAIT_MS, IsolationLevel.READ_COMMITTED);
      if (chunks.size() < partitions.size()) {
        // A leader has moved, or is gone.
        reader.refresh();
        joinLate(partitions, offsets);
      }
      for (Chunk chunk : chunks) {
        long from = offsets.getOrDefault(chunk.partition(), 0L);
        long[] read = {0, 0};
        Chunk.Result result =
            chunk.read(
                from,
                Long.MAX_VALUE,
                Reach.WHOLE,
                record -> {
                  read[0]++;
                  if (!record.aborted() && query.matches(record, view)) {
                    read[1]++;
                    newest.add(record);
                  }
                });
        searched += read[0];
        found += read[1];
        offsets.put(chunk.partition(), Math.max(result.nextOffset(), chunk.logStartOffset()));
      }
      List<StoredRecord> inOrder = new ArrayList<>(newest.records);
      inOrder.sort(Comparator.comparingLong(StoredRecord::timestamp));
      for (StoredRecord record : inOrder) {
        RecordRow row = view.line(record);
        listener.found(row);
      }
      if (searched > before) {
        listener.progress(searched, searched, found);
      }
    }
  }

  /// The last matches of one fetch, bounded by count and size.
  private static final class NewestRecords {
    private static final long MAX_BYTES = 32 << 20;

    final Deque<StoredRecord> records = new ArrayDeque<>();
    private long bytes;

    void add(StoredRecord record) {
      bytes += record.size();
      while (!records.isEmpty() && (records.size() == MOST_AT_ONCE || bytes > MAX_BYTES)) {
        bytes -= records.removeFirst().size();
      }
      records.addLast(record);
    }
  }

  /// A partition that had no leader at the start begins with what was written since then.
  private void joinLate(List<Integer> partitions, Map<Integer, Long> offsets)
      throws CallFailure, InterruptedException {
    List<Integer> missing = partitions.stream().filter(it -> !offsets.containsKey(it)).toList();
    Map<Integer, Long> ends = reader.offsets(missing, OffsetSpec.latest());
    Map<Integer, Long> newer = reader.offsets(ends.keySet(), OffsetSpec.forTimestamp(beganMs));
    newer.forEach((partition, offset) ->
        offsets.put(partition, offset < 0 ? ends.getOrDefault(partition, 0L) : offset));
  }
}
