package io.millrace.log.trash;

import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// The facts from the cluster's metadata that the trash depends on. Thread-safe; no method blocks.
/// The defaults disable the trash.
public interface TrashRules {
  TrashRules NONE = new TrashRules() {};

  /// `trash.retention.ms`.
  default long retentionMs() {
    return 0;
  }

  /// Null if the topic is unknown. It may lag behind the logs' settings, which only keeps more.
  default @Nullable TopicPolicy policy(Uuid topicId) {
    return null;
  }

  /// Whether the remote segments of a topic that does not exist must stay.
  default boolean keepsDeleted(Uuid topicId) {
    return false;
  }

  /// The leader epoch of the partition's last recorded unclean election; -1 for none.
  default int uncleanEpoch(TopicIdPartition partition) {
    return -1;
  }
}
