package io.millrace.metadata.table;

import java.util.List;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;

/// The key of a row that describes a partition.
public record PartitionKey(Uuid topicId, int partition) {
  public static final Codec<PartitionKey> CODEC =
      Codec.fields(
          key -> List.of(key.topicId, key.partition),
          fields -> new PartitionKey(Uuid.fromString(fields[0]), Integer.parseInt(fields[1])));

  public static PartitionKey of(TopicIdPartition id) {
    return new PartitionKey(id.topicId(), id.partition());
  }
}
