package io.millrace.admin.report;

import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// A partition as its leader has it.
///
/// @param end of what consumers may read
/// @param bytes on disk
/// @param bytesIn that clients have written to this replica
/// @param bytesOut that consumers have read from it; null from releases before 0.7
public record LedPartition(
    TopicPartition id, long start, long end, long bytes, long bytesIn, @Nullable Long bytesOut) {}
