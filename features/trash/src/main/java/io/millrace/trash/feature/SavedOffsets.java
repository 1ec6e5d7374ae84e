package io.millrace.trash.feature;

import io.millrace.coordination.group.ImportedOffset;
import io.millrace.coordination.share.SharePosition;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/// Group offsets as they were before a change.
///
/// @param subject the group; for [Cause#TOPIC_DELETION], the topic id
record SavedOffsets(String id, Cause cause, String subject, long timeMs, List<Offset> offsets) {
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
