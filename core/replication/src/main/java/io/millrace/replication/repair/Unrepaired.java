package io.millrace.replication.repair;

import org.apache.kafka.common.TopicPartition;

/// Corrupt batches of a replica that nobody could give again so far.
///
/// @param lost all other replicas have answered, and none has them
public record Unrepaired(
    TopicPartition partition, long firstOffset, long lastOffset, boolean lost) {}
