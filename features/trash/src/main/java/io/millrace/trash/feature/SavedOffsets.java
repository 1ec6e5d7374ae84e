package io.millrace.trash.feature;

import io.millrace.admin.trash.UndoReference;
import io.millrace.coordination.group.ImportedOffset;
import io.millrace.coordination.share.SharePosition;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Group offsets as they were before a change.
///
/// @param subject the group; for [Cause#TOPIC_DELETION], the topic id
/// @param origin null in the entries of releases up to 0.5
/// @param revision counts the changes of its topic ids. Of several copies, the highest counts
record SavedOffsets(
    String id,
    Cause cause,
    @Nullable Origin origin,
    String subject,
    long timeMs,
    List<Offset> offsets,
    int revision) {

  SavedOffsets withTopicId(String former, String next) {
    return new SavedOffsets(
        id,
        cause,
        origin,
        subject,
        timeMs,
        offsets.stream().map(it -> it.topicId.equals(former) ? it.withTopicId(next) : it).toList(),
        revision + 1);
  }

  SavedOffsets withOffsets(List<Offset> next) {
    return new SavedOffsets(id, cause, origin, subject, timeMs, next, revision);
  }

  /// The sender of the change. Entries are evicted in this order. The names are stored.
  enum Origin {
    /// A script, or a consumer with manual assignment: their requests are identical.
    UNKNOWN_CLIENT,
    /// Kafka's tools, a link, or an application that may reset offsets routinely.
    ADMIN_CLIENT,
    /// A command, the console or the HTTP API, which have shown an undo command.
    OPERATOR
  }

  enum Cause {
    OFFSET_RESET,
    OFFSET_DELETION,
    GROUP_DELETION,
    TOPIC_DELETION
  }

  /// @param share whether it is the start offset of a share group
  record Offset(
      String group,
      boolean share,
      TopicPartition partition,
      String topicId,
      long offset,
      String metadata) {
    Offset withTopicId(String next) {
      return new Offset(group, share, partition, next, offset, metadata);
    }

    /// Whether the partition had no offset before a reset.
    boolean isAbsent() {
      return offset == UndoReference.NO_OFFSET;
    }

    /// Share state has no topic name, so the id takes its place until a restore.
    static Offset of(SharePosition position) {
      return new Offset(
          position.group(),
          true,
          new TopicPartition(position.topicId(), position.partition()),
          position.topicId(),
          position.startOffset(),
          "");
    }

    static Offset of(ImportedOffset committed, Uuid topicId) {
      return new Offset(
          committed.group(),
          false,
          committed.partition().topicPartition(),
          topicId.toString(),
          committed.offset(),
          committed.metadata());
    }
  }
}
