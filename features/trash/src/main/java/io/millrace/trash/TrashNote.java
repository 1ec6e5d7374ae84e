package io.millrace.trash;

import io.millrace.runtime.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// The description of an item: the last valid line of the file [#FILE] in its folder.
///
/// @param inSync whether the replica was in the ISR; for a staged log, whether it is complete
/// @param keepBelow segments below this offset join the item as they leave the live log; [#CLOSED]
///   if no live log continues the item, and [#AWAITS_MARKERS] while a removed transaction is open
/// @param removals for each time, the offset below which records had been removed
/// @param skippedOffsets the number of records that the leader compacted before this replica
///   fetched them, plus an upper bound of those that only an evicted item or a lost file had
/// @param openTransactions whether a deleted log may lack the markers of transactions
/// @param source the name of the item from which a staged log was linked; otherwise empty
public record TrashNote(
    TopicIdPartition partition,
    TrashCause cause,
    long createdMs,
    TopicPolicy.Definition topic,
    LogExtent extent,
    boolean inSync,
    long keepBelow,
    SortedMap<Long, Long> removals,
    long skippedOffsets,
    boolean openTransactions,
    String source) {

  static final String FILE = "trash-note";
  static final long CLOSED = -1;
  static final long AWAITS_MARKERS = Long.MAX_VALUE;

  private static final long ERASED_MS = -1;

  /// Repeated removals expire in so many steps.
  private static final int STEPS = 24;

  static TrashNote of(
      TopicIdPartition partition,
      TrashCause cause,
      long nowMs,
      TopicPolicy.Definition topic,
      LogExtent extent,
      boolean inSync) {
    return new TrashNote(
        partition,
        cause,
        nowMs,
        topic,
        extent,
        inSync,
        CLOSED,
        new TreeMap<>(Map.of(nowMs, extent.committed())),
        0,
        false,
        "");
  }

  static TrashNote ofStaged(
      TopicIdPartition partition, long nowMs, LogExtent extent, boolean complete, String source) {
    return new TrashNote(
        partition,
        TrashCause.STAGED,
        nowMs,
        TopicPolicy.Definition.UNKNOWN,
        extent,
        complete,
        CLOSED,
        new TreeMap<>(Map.of(nowMs, extent.committed())),
        0,
        false,
        source);
  }

  /// For the whole log of a deleted topic.
  static TrashNote ofDeleted(
      TopicIdPartition partition,
      TrashCause cause,
      TopicPolicy.Definition topic,
      long nowMs,
      LogExtent extent,
      boolean inSync,
      boolean openTransactions) {
    return new TrashNote(
        partition,
        cause,
        nowMs,
        topic,
        extent,
        inSync,
        CLOSED,
        new TreeMap<>(Map.of(nowMs, extent.committed())),
        0,
        openTransactions,
        "");
  }

  /// The item has expired, and only waits for its deletion.
  TrashNote toErased() {
    return new TrashNote(
        partition,
        cause,
        createdMs,
        topic,
        extent,
        inSync,
        CLOSED,
        new TreeMap<>(Map.of(ERASED_MS, extent.committed())),
        skippedOffsets,
        openTransactions,
        source);
  }

  boolean isErased() {
    return lastRemovalMs() == ERASED_MS;
  }

  public long lastRemovalMs() {
    return removals.lastKey();
  }

  TrashNote with(LogExtent next, long nextKeepBelow) {
    return new TrashNote(
        partition,
        cause,
        createdMs,
        topic,
        next,
        inSync,
        nextKeepBelow,
        removals,
        skippedOffsets,
        openTransactions,
        source);
  }

  TrashNote plusSkippedOffsets(long count) {
    return new TrashNote(
        partition,
        cause,
        createdMs,
        topic,
        extent,
        inSync,
        keepBelow,
        removals,
        skippedOffsets + count,
        openTransactions,
        source);
  }

  TrashNote shortenedTo(long end) {
    return new TrashNote(
        partition,
        cause,
        createdMs,
        topic,
        new LogExtent(
            Math.min(end, extent.start()),
            extent.committed(),
            end,
            Math.min(end, extent.recoveryPoint()),
            extent.epochs()),
        false,
        keepBelow,
        removals,
        skippedOffsets,
        openTransactions,
        source);
  }

  /// More records were removed, up to `offset`.
  TrashNote withRemoval(long offset, long nowMs, long retentionMs) {
    long committed = Math.max(offset, extent.committed());
    long stepMs = Math.max(1, retentionMs / STEPS);
    SortedMap<Long, Long> steps = new TreeMap<>(removals.headMap(nowMs - nowMs % stepMs));
    steps.put(nowMs, committed);
    return new TrashNote(
        partition,
        cause,
        createdMs,
        topic,
        extent.withRange(extent.start(), committed),
        inSync,
        keepBelow,
        steps,
        skippedOffsets,
        openTransactions,
        source);
  }

  /// Without the records that were removed before this time. Unchanged if that includes the last
  /// removal, as after a concurrent erasure: the whole item expires then.
  TrashNote since(long timeMs) {
    var expired = removals.headMap(timeMs).lastEntry();
    // A compacted log still has records below the offset.
    return expired == null || lastRemovalMs() < timeMs || cause == TrashCause.COMPACTION
        ? this
        : new TrashNote(
            partition,
            cause,
            createdMs,
            topic,
            extent.withRange(expired.getValue(), extent.committed()),
            inSync,
            keepBelow,
            new TreeMap<>(removals.tailMap(timeMs)),
            skippedOffsets,
            openTransactions,
            source);
  }

  Map<String, ?> fields() {
    Map<String, Object> fields = new TreeMap<>(extent.fields());
    fields.put("topic", partition.topic());
    fields.put("topic-id", partition.topicId());
    fields.put("partition", partition.partition());
    fields.put("cause", cause.stored());
    if (cause == TrashCause.CORRUPTION) {
      fields.put("corruption", true);
    }
    fields.put("created-ms", createdMs);
    fields.putAll(topic.fields());
    fields.put("in-sync", inSync);
    fields.put("keep-below", keepBelow);
    fields.put("removals", NoteFile.encode(removals));
    fields.put("skipped-offsets", skippedOffsets);
    fields.put("open-transactions", openTransactions);
    if (!source.isEmpty()) {
      fields.put("source", source);
    }
    return fields;
  }

  /// Null if the folder has no valid note.
  static @Nullable TrashNote read(Disk disk, Path folder) throws IOException {
    List<NoteFile.Line> lines = NoteFile.read(disk, folder.resolve(FILE));
    if (lines.isEmpty()) {
      return null;
    }
    try {
      TrashNote note = parse(lines.getLast());
      if (note.cause.isWholeLog()) {
        note = original(lines, note);
      }
      return note.removals.isEmpty() ? null : note;
    } catch (IllegalArgumentException _) {
      // A later release may have written another cause.
      return null;
    }
  }

  /// A failed restore of release 0.6 or 0.7 appended a shorter extent to a deleted log's note, even
  /// if no record was lost.
  private static TrashNote original(List<NoteFile.Line> lines, TrashNote last) {
    return lines.stream()
        .map(TrashNote::parse)
        .filter(it -> it.cause == last.cause && it.createdMs == last.createdMs)
        .findFirst()
        .orElse(last);
  }

  private static TrashNote parse(NoteFile.Line line) {
    SortedMap<Long, Long> removals = new TreeMap<>();
    line.map("removals")
        .forEach((time, offset) -> removals.put(Long.valueOf(time), Long.valueOf(offset)));
    return new TrashNote(
        new TopicIdPartition(
            Uuid.fromString(line.text("topic-id")),
            (int) line.number("partition"),
            line.text("topic")),
        line.flag("corruption") ? TrashCause.CORRUPTION : TrashCause.valueOf(line.text("cause")),
        line.number("created-ms"),
        TopicPolicy.Definition.parse(line),
        LogExtent.parse(line),
        line.flag("in-sync"),
        line.number("keep-below"),
        removals,
        line.number("skipped-offsets"),
        line.flag("open-transactions"),
        line.text("source"));
  }
}
