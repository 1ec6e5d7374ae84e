package io.millrace.admin.report;

import org.apache.kafka.common.TopicPartition;

/// A replica whose log was not found at startup, and that has no leader to copy from.
///
/// @param directory the path of its former log directory, or the id if the path is unknown
public record MissingLog(TopicPartition partition, String directory) {}
