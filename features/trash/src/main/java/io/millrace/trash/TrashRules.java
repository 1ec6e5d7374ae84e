package io.millrace.trash;

import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// The facts from the cluster's metadata that the trash depends on. Thread-safe; no method blocks.
/// The defaults disable the trash.
public interface TrashRules {
  TrashRules NONE = new TrashRules() {};

  /// What the metadata records about the deletion of a topic.
  enum Deletion {
    /// The topic exists, or the metadata may be older than the logs.
    UNRECORDED,
    KEPT,
    /// This broker's settings keep no copy.
    BYPASSED,
    /// The deleted logs leave the trash.
    PURGED,
    /// All items of the topic leave the trash.
    ERASED;

    public boolean isFinal() {
      return this != UNRECORDED && this != KEPT;
    }
  }

  /// `trash.retention.ms`.
  default long retentionMs() {
    return 0;
  }

  /// Null if the topic is unknown. It may lag behind the logs' settings, which only keeps more.
  default @Nullable TopicPolicy policy(Uuid topicId) {
    return null;
  }

  /// Whether the topic's next removals go to the trash.
  default boolean isEnabled(Uuid topicId) {
    return retentionMs() > 0 && !(policy(topicId) instanceof TopicPolicy it && !it.enabled());
  }

  /// Until when the remote segments of a topic that does not exist must stay.
  default long remoteExpiryMs(Uuid topicId) {
    return Long.MIN_VALUE;
  }

  /// The offset below which a purge, a restore or a final trim has emptied a tiered log's trash.
  default long erasedBelow(TopicIdPartition partition) {
    return 0;
  }

  /// Raises [#erasedBelow] soon.
  default void onFinalTrim(TopicIdPartition partition, long offset) {}

  /// Soon raises [#erasedBelow] as far as the trash of all brokers allows.
  default void releaseSegments(Uuid topicId) {}

  /// Whether this broker keeps a topic that does not exist in its trash.
  default boolean keepsDeleted(Uuid topicId) {
    return false;
  }

  default Deletion deletion(Uuid topicId) {
    return Deletion.UNRECORDED;
  }

  /// Whether this broker is still catching up with an erasure of the topic's first records.
  default boolean missedErasure(Uuid topicId) {
    return false;
  }

  /// The time of a purge of the topic's head items that did not reach this broker; -1 for none.
  default long missedPurgeMs(Uuid topicId) {
    return -1;
  }

  /// False only if current metadata has no replica of the partition on this broker.
  default boolean mayHost(TopicIdPartition partition) {
    return true;
  }

  /// Whether a restore has announced that it creates this topic, and has not finished.
  default boolean isRestoring(Uuid topicId) {
    return false;
  }

  /// Null if no replica may be deleted for having moved.
  default @Nullable MovedReplicas moved() {
    return null;
  }

  /// The leader epoch of the partition's last recorded unclean election; -1 for none.
  default int uncleanEpoch(TopicIdPartition partition) {
    return -1;
  }
}
