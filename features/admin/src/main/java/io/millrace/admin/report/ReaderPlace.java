package io.millrace.admin.report;

import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Where a consumer is in a partition, by its fetches.
///
/// @param offset that it asks for next
/// @param idleNanos since it has asked last
/// @param withheldNanos since it had to wait for its quota last; -1 where it never had
/// @param clientId of its application; null from releases before 0.7
public record ReaderPlace(
    TopicPartition partition,
    long offset,
    long idleNanos,
    long withheldNanos,
    @Nullable String clientId) {}
