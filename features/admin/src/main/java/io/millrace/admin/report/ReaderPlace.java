package io.millrace.admin.report;

import org.apache.kafka.common.TopicPartition;

/// Where a consumer is in a partition, by its fetches.
///
/// @param offset that it asks for next
/// @param idleNanos since it has asked last
/// @param withheldNanos since it had to wait for its quota last; -1 where it never had
public record ReaderPlace(
    TopicPartition partition, long offset, long idleNanos, long withheldNanos) {}
