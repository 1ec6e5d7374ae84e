package io.millrace.admin.report;

import org.apache.kafka.common.TopicPartition;

/// A partition as its leader has it.
///
/// @param end of what consumers may read
/// @param bytes on disk
/// @param bytesIn that clients have written to this replica
public record LedPartition(TopicPartition id, long start, long end, long bytes, long bytesIn) {}
