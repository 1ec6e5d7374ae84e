package io.millrace.trash.feature;

import io.millrace.metadata.link.LinkStore;
import io.millrace.metadata.link.LinkUpdate;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicsDelta;
import org.apache.kafka.metadata.LeaderRecoveryState;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.metadata.Replicas;

/// Records unclean elections in the metadata. Kafka's own flag is cleared within milliseconds, so a
/// replica that returns later could not tell why it must truncate.
final class UncleanElections {
  private static final String TABLE = "unclean-elections";

  private UncleanElections() {}

  private static String key(Uuid topicId, int partition) {
    return topicId + " " + partition;
  }

  /// -1 for none.
  static int lastEpoch(MetadataImage image, TopicIdPartition id) {
    return LinkStore.get(image, TABLE, key(id.topicId(), id.partition())) instanceof String epoch
        ? Integer.parseInt(epoch)
        : -1;
  }

  /// Records the elections of this broker, and drops those of deleted topics. If that fails,
  /// returning replicas report a conflict instead.
  static void record(int nodeId, MetadataRows rows, TopicsDelta delta, MetadataImage image) {
    List<LinkUpdate.Put> puts = new ArrayList<>();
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
                    puts.add(
                        LinkUpdate.Put.of(
                            image, TABLE, key(id, index), Integer.toString(now.leaderEpoch)));
                  }
                }));
    if (puts.isEmpty()) {
      return;
    }
    LinkStore.table(image, TABLE).keySet().stream()
        .filter(key ->
            image.topics().getTopic(Uuid.fromString(key.substring(0, key.indexOf(' ')))) == null)
        .forEach(key -> puts.add(LinkUpdate.Put.of(image, TABLE, key, null)));
    var _ = rows.write(puts);
  }
}
