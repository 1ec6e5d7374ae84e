package io.millrace.admin.report;

import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.api.Operation;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/// The records of a share-partition that have failed, and the unfinished ones that retention has
/// deleted or will delete soon. The counts are offsets, so they include transaction markers.
///
/// @param expiring have used three quarters of `retention.ms` or `retention.bytes`
/// @param deleted since the group's offsets were last reset
/// @param recent whether the group passed deleted records in the last 24 hours, or has yet to
/// @param failed were rejected or reached the delivery limit without a dead letter, and can be
///   delivered again
/// @param failedExpiring those of them that retention will delete soon
/// @param failedLost failed too, but were deleted from the log, or exceeded the limit
/// @param failedOffsets the first ranges of `failed`
public record ShareRetention(
    String group,
    String topic,
    int partition,
    long expiring,
    long deleted,
    boolean recent,
    long failed,
    long failedExpiring,
    long failedLost,
    List<Offsets> failedOffsets) {
  public static final int MAX_LISTED_RANGES = 10;

  /// Covers groups without members too. Has only the groups and topics that the caller may
  /// describe.
  public static final Operation<SharePartitionStatus.Request, ClusterReport<List<ShareRetention>>>
      OPERATION =
          new Operation<>(
              "share-retention",
              1,
              Operation.Kind.READ,
              "Records of share groups that have failed, expire soon or were deleted, by leader.",
              SharePartitionStatus.Request.class,
              new TypeReference<>() {},
              null);

  /// @param last inclusive
  public record Offsets(long first, long last) {}

  /// Release 0.8 reports no failed records.
  public ShareRetention {
    failedOffsets = Objects.requireNonNullElse(failedOffsets, List.of());
  }

  /// Such as `3, 7-9, ...`.
  public String describeFailedOffsets() {
    long listed = failedOffsets.stream().mapToLong(it -> it.last - it.first + 1).sum();
    return failedOffsets.stream()
        .map(it -> it.first == it.last ? Long.toString(it.first) : it.first + "-" + it.last)
        .collect(Collectors.joining(", ", "", listed < failed ? ", ..." : ""));
  }

  public TopicPartition id() {
    return new TopicPartition(topic, partition);
  }
}
