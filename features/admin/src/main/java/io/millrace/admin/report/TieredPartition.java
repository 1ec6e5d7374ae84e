package io.millrace.admin.report;

import org.apache.kafka.common.TopicPartition;

/// A tiered partition, as reported by its leader.
///
/// @param failure the store operation that fails, and why; empty if none does
/// @param unreadable whether the failure keeps consumers from reading some remote records
public record TieredPartition(
    TopicPartition id, long remoteBytes, String failure, boolean unreadable) {}
