package io.millrace.admin.report;

import org.apache.kafka.common.TopicPartition;

/// A tiered partition, as reported by its leader.
///
/// @param failure the store operation that fails, and why; empty if none does
public record TieredPartition(TopicPartition id, long remoteBytes, String failure) {}
