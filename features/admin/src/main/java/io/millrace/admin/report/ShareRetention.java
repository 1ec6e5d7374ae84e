package io.millrace.admin.report;

import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.api.Operation;
import java.util.List;
import org.apache.kafka.common.TopicPartition;

/// Unfinished records of a share-partition that retention has deleted, or will delete soon. The
/// counts are offsets, so they include transaction markers.
///
/// @param expiring have used three quarters of `retention.ms` or `retention.bytes`
/// @param deleted since the group's offsets were last reset
/// @param recent whether the group passed deleted records in the last 24 hours, or has yet to
public record ShareRetention(
    String group, String topic, int partition, long expiring, long deleted, boolean recent) {
  /// Covers groups without members too. Has only the groups and topics that the caller may
  /// describe.
  public static final Operation<SharePartitionStatus.Request, ClusterReport<List<ShareRetention>>>
      OPERATION =
          new Operation<>(
              "share-retention",
              1,
              Operation.Kind.READ,
              "Unfinished records of share groups that expire soon or were deleted, by leader.",
              SharePartitionStatus.Request.class,
              new TypeReference<>() {},
              null);

  public TopicPartition id() {
    return new TopicPartition(topic, partition);
  }
}
