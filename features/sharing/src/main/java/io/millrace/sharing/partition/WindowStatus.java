package io.millrace.sharing.partition;

import io.millrace.admin.report.KeyOrderStatus;
import io.millrace.admin.report.SharePartitionStatus;
import io.millrace.replication.partition.Partition;
import io.millrace.sharing.window.DeliveryRange;
import io.millrace.sharing.window.DeliveryWindow;
import io.millrace.sharing.window.RangeMap;
import org.apache.kafka.server.share.fetch.RecordState;
import org.jspecify.annotations.Nullable;

/// Describes a window for monitoring.
final class WindowStatus {
  private WindowStatus() {}

  static SharePartitionStatus of(
      String group,
      Partition partition,
      DeliveryWindow window,
      long startAgeMs,
      long incompleteLetters,
      String failure,
      @Nullable KeyOrderStatus order) {
    RangeMap ranges = window.ranges();
    DeliveryRange first = ranges.at(ranges.start());
    long end = partition.highWatermark();
    return new SharePartitionStatus(
        group,
        partition.id().topic(),
        partition.id().partition(),
        ranges.start(),
        first.stateName(),
        first.member(),
        first.deliveries(),
        startAgeMs,
        Math.max(0, end - ranges.start() - ranges.finished()),
        ranges.count(RecordState.ACQUIRED),
        ranges.inBackoff(),
        ranges.count(RecordState.ARCHIVING),
        incompleteLetters,
        order == null ? window.room() <= 0 && end > ranges.end() : order.limitReached(),
        window.totals(),
        failure.isEmpty() && ranges.end() > partition.logEndOffset()
            ? SharePartitionStatus.BEYOND_LOG_END
            : failure,
        order);
  }
}
