package io.millrace.simulation.replica;

import org.apache.kafka.common.TopicIdPartition;

/// One leader epoch of a partition.
record Reign(TopicIdPartition partition, int epoch) {

  @Override
  public String toString() {
    return partition.topicPartition() + " in epoch " + epoch;
  }
}
