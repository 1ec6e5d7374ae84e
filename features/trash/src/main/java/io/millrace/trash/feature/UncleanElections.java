package io.millrace.trash.feature;

import io.millrace.metadata.table.Codec;
import io.millrace.metadata.table.MetadataTable;
import io.millrace.metadata.table.PartitionKey;
import io.millrace.metadata.table.Put;
import io.millrace.metadata.table.TableRegistry;
import io.millrace.spi.MetadataRows;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicsDelta;
import org.apache.kafka.metadata.LeaderRecoveryState;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.metadata.Replicas;

/// Records unclean elections in the metadata. Kafka's own flag is cleared within milliseconds, so a
/// replica that returns later could not tell why it must truncate.
final class UncleanElections {
  /// The leader epoch of the last one.
  private static final MetadataTable<PartitionKey, Integer> TABLE =
      MetadataTable.of(TableRegistry.UNCLEAN_ELECTIONS, PartitionKey.CODEC, Codec.INT);

  private UncleanElections() {}

  /// -1 for none.
  static int lastEpoch(MetadataImage image, TopicIdPartition id) {
    return TABLE.getOrDefault(image, PartitionKey.of(id), -1);
  }

  /// Records the elections of this broker, and drops those of deleted topics. If that fails,
  /// returning replicas report a conflict instead.
  static void record(int nodeId, MetadataRows rows, TopicsDelta delta, MetadataImage image) {
    List<Put> puts = new ArrayList<>();
    delta
        .changedTopics()
        .forEach((id, topic) ->
            topic
                .partitionChanges()
                .forEach((index, now) -> {
                  if (now.leader == nodeId
                      && now.leaderRecoveryState == LeaderRecoveryState.RECOVERING
                      && now.replicas.length > 1
                      && delta.image().getPartition(id, index)
                          instanceof PartitionRegistration before
                      && before.leader != now.leader
                      && !Replicas.contains(before.lastKnownElr, now.leader)) {
                    puts.add(TABLE.put(image, new PartitionKey(id, index), now.leaderEpoch));
                  }
                }));
    if (puts.isEmpty()) {
      return;
    }
    puts.addAll(TABLE.removeIf(image, key -> image.topics().getTopic(key.topicId()) == null));
    var _ = rows.write(puts);
  }
}
