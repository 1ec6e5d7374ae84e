package io.millrace.admin.report;

import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// The latest record in one partition of a capture's heartbeat topic.
///
/// @param ageMs null if retention has deleted all records
/// @param problem reported by the connector; null if there is none
public record CaptureHeartbeat(
    TopicPartition partition, @Nullable Long ageMs, @Nullable String problem) {
  /// Follows the connector's name.
  public static final String TOPIC_SUFFIX = ".debezium-heartbeat";
}
