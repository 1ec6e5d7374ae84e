package io.millrace.admin.report;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.api.Operation;
import io.millrace.admin.api.RequestParser;
import io.millrace.admin.text.Durations;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// One partition of a share group, as reported by the partition's leader. The totals restart when a
/// leader loads the state.
///
/// @param startOffset the first unfinished record, which holds the window
/// @param startState `available`, `locked`, `backoff` or `dead-letter`
/// @param startMember the member that has locked the record at the start offset, or empty
/// @param startDeliveries the delivery count of that record
/// @param startAgeMs the time since the start offset moved; 0 if the window is empty
/// @param lag the unfinished offsets below the high watermark
/// @param backoff the records that wait for their retry back-off
/// @param pendingDeadLetters the records whose dead letter is not stored yet
/// @param incompleteLetters the recent dead letters that lack the requested copy of their record
/// @param windowFull whether the window prevents the delivery of further records
/// @param failure why state or dead letters cannot be stored, [#BEYOND_LOG_END], or empty
/// @param order null unless the group has `share.order=key`
public record SharePartitionStatus(
    String group,
    String topic,
    int partition,
    long startOffset,
    String startState,
    String startMember,
    int startDeliveries,
    long startAgeMs,
    long lag,
    long locked,
    long backoff,
    long pendingDeadLetters,
    long incompleteLetters,
    boolean windowFull,
    DeliveryTotals totals,
    String failure,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable KeyOrderStatus order) {

  /// Needs no right on the cluster: the response has only the groups and topics that the caller may
  /// describe.
  public static final Operation<Request, ClusterReport<List<SharePartitionStatus>>> OPERATION =
      new Operation<>(
          "share-partitions",
          1,
          Operation.Kind.READ,
          "Locks, redeliveries and the first unfinished record of share groups, by leader.",
          Request.class,
          new TypeReference<>() {},
          null);

  /// The [#failure] after a log has lost delivered records, or after a reset to a future offset.
  public static final String BEYOND_LOG_END =
      "its position is beyond the log end, so it skips new records";

  public record Request(@JsonPropertyDescription("Default: all groups.") List<String> group) {}

  public TopicPartition id() {
    return new TopicPartition(topic, partition);
  }

  /// The status for one caller.
  ///
  /// @param text replaces the failure
  public SharePartitionStatus redacted(String text, boolean mayReadKeys) {
    return new SharePartitionStatus(
        group,
        topic,
        partition,
        startOffset,
        startState,
        startMember,
        startDeliveries,
        startAgeMs,
        lag,
        locked,
        backoff,
        pendingDeadLetters,
        incompleteLetters,
        windowFull,
        totals,
        text,
        order == null || mayReadKeys ? order : order.withoutKey());
  }

  /// The record that holds the window, in words.
  public String describeStart() {
    String state =
        switch (startState) {
          case "locked" -> "is locked by member " + RequestParser.quote(startMember);
          case "backoff" -> "waits for its retry";
          case "dead-letter" -> "waits for its dead letter";
          default -> "waits for a member";
        };
    return "offset "
        + startOffset
        + " "
        + state
        + " (delivery count "
        + startDeliveries
        + ", first in the window for "
        + Durations.rounded(startAgeMs)
        + ")";
  }

  /// Numbers of records.
  ///
  /// @param exhausted reached the delivery limit
  /// @param removed deleted from the log before they were finished
  public record DeliveryTotals(
      long delivered,
      long redelivered,
      long accepted,
      long rejected,
      long exhausted,
      long lockExpired,
      long deadLettered,
      long removed) {}
}
