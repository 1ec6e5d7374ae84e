package io.millrace.sharing.window;

import io.millrace.metadata.config.QueueSettings;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.coordinator.group.GroupConfig;
import org.apache.kafka.coordinator.group.modern.share.ShareGroupConfig;

/// The effective settings of a share group.
///
/// @param offsetReset the value of `share.auto.offset.reset`
/// @param deadLetterTopic empty for none
public record ShareSettings(
    int lockMs,
    int deliveryLimit,
    int maxLocks,
    boolean renewable,
    boolean readCommitted,
    String offsetReset,
    String deadLetterTopic,
    boolean copyRecord,
    QueueSettings queue) {

  /// @param deadLetters whether the cluster's `share.version` supports them
  public static ShareSettings of(
      GroupConfig group, ShareGroupConfig defaults, boolean deadLetters) {
    return new ShareSettings(
        group.shareRecordLockDurationMs().orElse(defaults.shareGroupRecordLockDurationMs()),
        group.shareDeliveryCountLimit().orElse(defaults.shareGroupDeliveryCountLimit()),
        group.sharePartitionMaxRecordLocks().orElse(defaults.shareGroupPartitionMaxRecordLocks()),
        group.shareRenewAcknowledgeEnable().orElse(true),
        group.shareIsolationLevel().orElse(QueueSettings.DEFAULT_ISOLATION)
            == IsolationLevel.READ_COMMITTED,
        group.getString(GroupConfig.SHARE_AUTO_OFFSET_RESET_CONFIG),
        deadLetters ? group.errorsDLQTopicName() : "",
        group.errorsDLQCopyRecordEnable(),
        QueueSettings.of(group.originals()));
  }
}
