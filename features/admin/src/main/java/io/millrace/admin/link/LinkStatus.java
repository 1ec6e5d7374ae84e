package io.millrace.admin.link;

import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// A link as this cluster sees it. Lag and RPO are null if unknown for any partition.
///
/// @param epoch rises with each attempt to change the primary cluster
/// @param writable whether the leaders of all partitions accept writes
/// @param lag offsets that the mirror lacks; unknown while the link is paused or cut off
/// @param rpoMs a failover now would keep all records that the source committed this long ago
/// @param atomicity of transactions at a failover
/// @param waitingFor the condition for leaving a transitional state
/// @param problems errors that need attention; empty for a healthy link
/// @param problemKinds the distinct kinds of those problems
/// @param skipped selected topics and groups that are not copied, each with the reason
/// @param history the latest entries of the ledger, oldest first
public record LinkStatus(
    LinkSpec link,
    String remoteClusterId,
    LinkState state,
    int epoch,
    long stateSinceMs,
    boolean writable,
    @Nullable Long lag,
    @Nullable Long rpoMs,
    String atomicity,
    @Nullable String waitingFor,
    List<String> problems,
    List<LinkProblem.Kind> problemKinds,
    List<String> skipped,
    List<LinkedTopicStatus> topics,
    List<LinkGap> gaps,
    List<LedgerEntry> history) {

  public static final String WHOLE_TRANSACTIONS = "whole transactions";

  /// The failure of a topic that needs no attention.
  public static final String SOURCE_DELETED =
      "The source topic was deleted. The mirror keeps its data.";

  /// Followed by a colon and the reason.
  public static final String PER_PARTITION = "per partition";

  /// Part of the problem of a two-way link that has copied offsets.
  public static final String CAN_SKIP = "Groups can skip records.";

  /// Part of each problem that reports a second primary.
  public static final String TWO_PRIMARIES = "Two clusters are primaries.";

  /// Part of each problem that reports an unreadable batch in this cluster. Followed by its offset.
  public static final String UNREADABLE_OFFSET = "Cannot read offset ";

  /// Part of each problem that reports an ACL which only the source still has.
  public static final String REVOKED_ACL = "which was revoked here during an outage";

  /// The problem of a link that has saved an uncertain tail.
  public static final String UNCERTAIN_TAIL =
      "The loss is unknown: a trim or compaction has removed the records that show which ones diverged. Review the side topics, replay the records that you need, and delete the side topics.";

  /// @param failure why this topic is no longer mirrored; its data is kept
  /// @param partitions those whose leaders have reported
  public record LinkedTopicStatus(
      String topic,
      int partitionCount,
      @Nullable String failure,
      @Nullable Long lag,
      @Nullable Long rpoMs,
      List<LinkedPartitionStatus> partitions) {
    public boolean isDeletedAtSource() {
      return SOURCE_DELETED.equals(failure);
    }
  }

  /// @param endOffset the high watermark in this cluster
  /// @param switchOffset the first offset that this cluster wrote after it became the primary; null
  ///   if it was not promoted, or if the offset is unknown
  /// @param drained writes are refused, all records are replicated, and no transaction is open
  /// @param verified the source has confirmed that this log is a prefix of its own
  /// @param sourceEndOffset the source's high watermark at the last contact
  /// @param startOffset the log start in this cluster; null from an earlier release
  /// @param lastLeaderEpoch of the last record; null if unknown
  /// @param compactedBelow the end of the offsets that the leader has compacted; null from an
  ///   earlier release
  public record LinkedPartitionStatus(
      String topic,
      int partition,
      long endOffset,
      @Nullable Long switchOffset,
      @Nullable Long lag,
      @Nullable Long rpoMs,
      boolean writable,
      boolean drained,
      boolean verified,
      @Nullable String error,
      @Nullable Long sourceEndOffset,
      @Nullable Long startOffset,
      @Nullable Integer lastLeaderEpoch,
      @Nullable Long compactedBelow) {

    public TopicPartition id() {
      return new TopicPartition(topic, partition);
    }
  }
}
