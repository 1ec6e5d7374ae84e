package io.millrace.log.hosted;

import io.millrace.log.PartitionLog;
import io.millrace.log.Trashable;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/// A replica's log with its place among the node's log directories.
///
/// @param directory where its folder lies
public record HostedLog(
    TopicPartition partition, Uuid topicId, LogDirectory directory, PartitionLog log) {

  public Trashable trashable() {
    return log.trashable();
  }
}
