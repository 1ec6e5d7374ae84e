package io.millrace.sharing.session;

import org.apache.kafka.common.Uuid;

/// A partition as share requests name it. Comparable, so that colliding ids from a client cannot
/// degrade a hash map.
public record PartitionId(Uuid topicId, int index) implements Comparable<PartitionId> {
  @Override
  public int compareTo(PartitionId other) {
    int byTopic = topicId.compareTo(other.topicId);
    return byTopic != 0 ? byTopic : Integer.compare(index, other.index);
  }
}
