package io.millrace.coordination.share;

import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/// Corrects the lag that Kafka's group coordinator computes: the high watermark, less the start
/// offset and the finished records. That is negative after a reset beyond the end of the log or a
/// truncation, and -1 also means "unknown".
public final class ShareLag {
  private ShareLag() {}

  /// State written by Kafka 4.1 has no count of finished records. With 0 its lag is an upper bound
  /// instead of -1, which [#clamp] would take for an empty queue.
  private static ReadShareGroupStateSummaryResponseData withFinishedCounts(
      ReadShareGroupStateSummaryResponseData summary) {
    summary.results().stream()
        .flatMap(topic -> topic.partitions().stream())
        .forEach(it -> it.setDeliveryCompleteCount(Math.max(0, it.deliveryCompleteCount())));
    return summary;
  }

  /// Omits the progress in offsets that the log has lost. The stored state keeps it until the
  /// group's next fetch. Without the count of finished records, the lag is an upper bound.
  static CompletableFuture<ApiMessage> withinLog(
      ReadShareGroupStateSummaryResponseData summary, LatestOffsets logs) {
    var topic = summary.results().getFirst();
    var state = topic.partitions().getFirst();
    return logs.endOfEpoch(topic.topicId(), state.partition(), ShareHistory.of(state).logEpoch())
        .thenApply(end -> {
          if (end >= 0 && end < ShareHistory.stateEndOf(state)) {
            state.setStartOffset(Math.min(state.startOffset(), end)).setDeliveryCompleteCount(0);
          }
          return withFinishedCounts(summary);
        });
  }

  /// The lag stays unknown for partitions with an error or without a start offset.
  public static DescribeShareGroupOffsetsResponseGroup clamp(
      DescribeShareGroupOffsetsResponseGroup group) {
    group.topics().stream()
        .flatMap(topic -> topic.partitions().stream())
        .filter(it -> it.errorCode() == Errors.NONE.code() && it.startOffset() >= 0)
        .forEach(it -> it.setLag(Math.max(0, it.lag())));
    return group;
  }
}
