package io.millrace.linking.cut;

import org.apache.kafka.common.TopicPartition;

/// A group's committed offset in one partition.
///
/// @param offset negative if it was deleted
public record CommittedOffset(
    String group, String topic, int partition, long offset, int leaderEpoch, String metadata) {

  public record Key(String group, TopicPartition partition) {}

  public Key key() {
    return new Key(group, new TopicPartition(topic, partition));
  }
}
