package io.millrace.admin.report;

import org.apache.kafka.common.TopicPartition;

/// Corrupt batches of one replica that have not been repaired.
///
/// @param lost all other replicas have responded, and none has an intact copy
public record CorruptRange(
    TopicPartition partition, long firstOffset, long lastOffset, boolean lost) {}
