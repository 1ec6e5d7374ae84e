package io.millrace.sharing.partition;

import io.millrace.admin.report.SharePartitionStatus;
import io.millrace.replication.partition.Partition;
import io.millrace.sharing.window.DeliveryRange;
import io.millrace.sharing.window.DeliveryWindow;
import io.millrace.sharing.window.RangeMap;
import org.apache.kafka.server.share.fetch.RecordState;

/// Describes a window for monitoring.
final class WindowStatus {
  private WindowStatus() {}

  static SharePartitionStatus of(
      String group,
      Partition partition,
      DeliveryWindow window,
      long startAgeMs,
      long incompleteLetters,
      String failure) {
    RangeMap ranges = window.ranges();
    DeliveryRange first = ranges.at(ranges.start());
    String state =
        switch (first.state()) {
          case ACQUIRED -> "locked";
          case ARCHIVING -> "dead-letter";
          default -> first.deadlineNanos() == DeliveryRange.NO_DEADLINE ? "available" : "backoff";
        };
    long end = partition.highWatermark();
    return new SharePartitionStatus(
        group,
        partition.id().topic(),
        partition.id().partition(),
        ranges.start(),
        state,
        first.member(),
        first.deliveries(),
        startAgeMs,
        Math.max(0, end - ranges.start() - ranges.finished()),
        ranges.count(RecordState.ACQUIRED),
        ranges.inBackoff(),
        ranges.count(RecordState.ARCHIVING),
        incompleteLetters,
        window.room() <= 0 && end > ranges.end(),
        window.totals(),
        failure.isEmpty() && ranges.end() > partition.logEndOffset()
            ? SharePartitionStatus.BEYOND_LOG_END
            : failure);
  }
}
