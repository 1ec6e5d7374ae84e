package io.millrace.coordination.transaction;

import org.apache.kafka.common.TopicPartition;

/// A transaction whose end is decided, for whoever tells its partitions.
///
/// @param shard that decided
/// @param coordinatorEpoch the shard's leader epoch then
/// @param transaction in PREPARE_COMMIT or PREPARE_ABORT
record Ending(
    TopicPartition shard, int coordinatorEpoch, String transactionalId, Transaction transaction) {}
