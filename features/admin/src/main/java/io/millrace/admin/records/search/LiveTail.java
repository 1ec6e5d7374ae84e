package io.millrace.admin.records.search;

import io.millrace.admin.client.CallFailure;
import io.millrace.admin.records.read.Chunk;
import io.millrace.admin.records.read.Reach;
import io.millrace.admin.records.read.StoredRecord;
import io.millrace.admin.records.read.TopicLayout;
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
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.IsolationLevel;
import org.jspecify.annotations.Nullable;

/// New records as they come. Nobody reads more than a few hundred a second: of more, the newest
/// ones are told, and how many are not.
public final class LiveTail {

  private static final int WAIT_MS = 500;
  private static final int MOST_AT_ONCE = 500;
  private static final long REFRESH_NANOS = 2_000_000_000L;

  /// In a cursor, for a partition whose leader has not responded yet.
  private static final long LATEST = Long.MAX_VALUE;

  /// Receives the records of a tail, and what it omits.
  public interface Listener extends Search.Listener {
    /// Matches that are not reported. They are older than the records that follow.
    void skipped(long count) throws IOException;

    /// Where another tail continues. The first call marks the start of this one.
    void position(Cursor cursor) throws IOException;
  }

  private final TopicReader reader;
  private final TopicView view;
  private final Query query;
  private final Listener listener;
  private final long beganMs = System.currentTimeMillis();

  public LiveTail(TopicReader reader, TopicView view, Query query, Listener listener) {
    this.reader = reader;
    this.view = view;
    this.query = query;
    this.listener = listener;
  }

  /// Tells until nobody listens.
  ///
  /// @param cursor null to begin at the end of each partition
  public void run(@Nullable Cursor cursor, BooleanSupplier goesOn)
      throws CallFailure, IOException, InterruptedException {
    List<Integer> partitions = query.partitionsOf(reader.layout().partitions());
    Map<Integer, Long> offsets = new HashMap<>(reader.offsets(partitions, OffsetSpec.latest()));
    if (cursor != null) {
      for (int partition : partitions) {
        if (cursor.boundary(partition) != LATEST) {
          offsets.merge(partition, cursor.boundary(partition), Math::min);
        }
      }
    }
    listener.position(cursor(offsets));
    long refreshedNanos = System.nanoTime();
    long searched = 0;
    long found = 0;
    while (goesOn.getAsBoolean()) {
      NewestRecords newest = new NewestRecords();
      long before = searched;
      long foundBefore = found;
      List<Chunk> chunks = reader.fetch(offsets, WAIT_MS, IsolationLevel.READ_COMMITTED);
      boolean leaderMissing = chunks.size() < partitions.size();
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
                  if (!record.aborted() && query.selects(record, view)) {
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
      if (found - foundBefore > inOrder.size()) {
        listener.skipped(found - foundBefore - inOrder.size());
      }
      for (StoredRecord record : inOrder) {
        RecordRow row = view.line(record);
        listener.found(row);
      }
      if (searched > before) {
        listener.progress(searched, searched, found);
        listener.position(cursor(offsets));
      }
      if (leaderMissing || System.nanoTime() - refreshedNanos > REFRESH_NANOS) {
        partitions = refresh(offsets);
        refreshedNanos = System.nanoTime();
      }
    }
  }

  /// Follows moved leaders. Added partitions and a recreated topic are read from their start.
  ///
  /// @return the partitions to follow
  private List<Integer> refresh(Map<Integer, Long> offsets)
      throws CallFailure, InterruptedException {
    TopicLayout before = reader.layout();
    reader.refresh();
    int known = before.id().equals(reader.layout().id()) ? before.partitions() : 0;
    List<Integer> partitions = query.partitionsOf(reader.layout().partitions());
    offsets.keySet().removeIf(it -> it >= known);
    partitions.stream().filter(it -> it >= known).forEach(it -> offsets.put(it, 0L));
    joinLate(partitions, offsets);
    return partitions;
  }

  private Cursor cursor(Map<Integer, Long> offsets) {
    return new Cursor(
        IntStream.range(0, reader.layout().partitions())
            .mapToLong(it -> offsets.getOrDefault(it, LATEST))
            .toArray());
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
