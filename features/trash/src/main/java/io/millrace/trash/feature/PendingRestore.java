package io.millrace.trash.feature;

import io.millrace.admin.trash.TrashOperations.RestorePlan;
import io.millrace.admin.trash.UndoReference.Part;
import io.millrace.metadata.identity.TopicDeletion;
import io.millrace.metadata.table.ChunkedTable;
import io.millrace.metadata.table.Codec;
import io.millrace.metadata.table.Put;
import io.millrace.metadata.table.TableRegistry;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.jspecify.annotations.Nullable;

/// What a restore has decided about the steps after the creation of its topic. It is in the
/// metadata from before the remote segments are copied until the last step, so that any broker can
/// continue (T12).
///
/// @param firstCopyMs with `lastCopyMs`, when the entry's copies were created. They identify it
///   after a broker has discarded the copy that its id is derived from
/// @param replicas the planned replication factor
/// @param replacesId whether the groups' own entries get the new topic id
/// @param discardsEntry whether the new topic has all records and offsets of the entry
/// @param ends by partition, the offset after its restored records
record PendingRestore(
    String entry,
    String sourceId,
    Part part,
    long firstCopyMs,
    long lastCopyMs,
    long timeMs,
    int replicas,
    boolean replacesId,
    boolean discardsEntry,
    List<Long> ends) {
  /// By then, a topic that does not exist is not being created either.
  private static final long ABANDONED_MS = 86_400_000;

  /// By the id of the new topic.
  private static final ChunkedTable<Uuid, PendingRestore> TABLE =
      ChunkedTable.of(
          TableRegistry.PENDING_RESTORES,
          Codec.UUID,
          Codec.fields(PendingRestore::fields, PendingRestore::parse));

  private List<?> fields() {
    return List.of(
        entry,
        sourceId,
        part,
        firstCopyMs,
        lastCopyMs,
        timeMs,
        replicas,
        replacesId,
        discardsEntry,
        ends.stream().map(String::valueOf).collect(Collectors.joining(",")));
  }

  private static PendingRestore parse(String[] fields) {
    return new PendingRestore(
        fields[0],
        fields[1],
        Part.valueOf(fields[2]),
        Long.parseLong(fields[3]),
        Long.parseLong(fields[4]),
        Long.parseLong(fields[5]),
        Integer.parseInt(fields[6]),
        Boolean.parseBoolean(fields[7]),
        Boolean.parseBoolean(fields[8]),
        Stream.of(fields[9].split(",", -1)).map(Long::valueOf).toList());
  }

  static boolean exists(MetadataImage image, Uuid topicId) {
    return TABLE.contains(image, topicId);
  }

  /// Null unless an unfinished restore of this entry has created the topic.
  static @Nullable PendingRestore find(MetadataImage image, String target, Survey.Found found) {
    if (!(image.topics().getTopic(target) instanceof TopicImage topic)
        || !exists(image, topic.id())) {
      return null;
    }
    PendingRestore pending = TABLE.get(image, topic.id());
    return pending.isOf(found) ? pending : null;
  }

  private boolean isOf(Survey.Found found) {
    return entry.equals(found.entry().id()) || (!found.copies().isEmpty() && hasPlanned(found));
  }

  /// The new topic ids of this entry's restores that have not created their topic.
  static Stream<Uuid> interrupted(MetadataImage image, Survey.Found found) {
    return TABLE.keys(image).stream()
        .filter(id -> image.topics().getTopic(id) == null && exists(image, id))
        .filter(id -> !id.toString().equals(found.topicId()))
        .filter(id -> !TopicDeletion.TABLE.contains(image, id))
        .filter(id -> TABLE.get(image, id).isOf(found));
  }

  /// Whether all copies of the entry existed when the restore was decided.
  boolean hasPlanned(Survey.Found found) {
    return found.topicId().equals(sourceId)
        && found.part() == part
        && found.copies().stream()
            .allMatch(it -> firstCopyMs <= it.createdMs() && it.createdMs() <= lastCopyMs);
  }

  /// Whether a trim or retention has added records to the copy that the new topic lacks.
  boolean lacksRecordsOf(LogCopy copy) {
    int index = copy.partition().partition();
    return index >= ends.size() || ends.get(index) < copy.extent().committed();
  }

  /// The offsets of these groups in the new topic. One beyond its log would skip new records.
  List<SavedOffsets.Offset> translate(
      List<SavedOffsets.Offset> saved, RestorePlan plan, Uuid topicId) {
    Set<String> groups = new HashSet<>(plan.groups());
    return saved.stream()
        .filter(it -> groups.contains(it.group()))
        .map(it -> {
          int index = it.partition().partition();
          return new SavedOffsets.Offset(
              it.group(),
              it.share(),
              new TopicPartition(plan.target(), index),
              topicId.toString(),
              Math.min(it.offset(), ends.get(index)),
              it.metadata());
        })
        .toList();
  }

  List<Put> put(MetadataImage image, Uuid topicId) {
    return TABLE.put(image, topicId, this);
  }

  static List<Put> remove(MetadataImage image, Uuid topicId) {
    return TABLE.remove(image, topicId);
  }

  /// The removals of the rows whose topic was deleted, or never created.
  static List<Put> removeAbandoned(MetadataImage image, long nowMs, Uuid except) {
    return TABLE.keys(image).stream()
        .filter(
            id -> !id.equals(except) && image.topics().getTopic(id) == null && exists(image, id))
        .filter(id -> TABLE.get(image, id).timeMs < nowMs - ABANDONED_MS)
        .flatMap(id -> remove(image, id).stream())
        .toList();
  }
}
