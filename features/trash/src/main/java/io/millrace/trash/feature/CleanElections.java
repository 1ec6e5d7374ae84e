package io.millrace.trash.feature;

import io.millrace.metadata.table.Codec;
import io.millrace.metadata.table.MetadataTable;
import io.millrace.metadata.table.PartitionKey;
import io.millrace.metadata.table.Put;
import io.millrace.metadata.table.TableRegistry;
import io.millrace.spi.MetadataRows;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicsDelta;
import org.apache.kafka.metadata.LeaderRecoveryState;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.metadata.Replicas;
import org.jspecify.annotations.Nullable;

/// Records, for a replica that is removed while it is out of sync, that the elections since its
/// failure kept every committed record. A log cannot show that: it omits an epoch without records,
/// just as it omits the epoch without a leader that precedes an unclean election.
///
/// Every broker observes the elections, and the leader writes the row. Without a row, the folder of
/// the removed replica may stay. An instance is confined to the thread that publishes metadata.
final class CleanElections {
  /// How many epochs after a removal still extend the row, in case the partition stays idle.
  private static final int EPOCHS_AFTER_REMOVAL = 4;

  private static final MetadataTable<PartitionKey, Epochs> TABLE =
      MetadataTable.of(
          TableRegistry.CLEAN_ELECTIONS,
          PartitionKey.CODEC,
          Codec.fields(
              it -> List.of(it.first, it.last),
              it -> new Epochs(Integer.parseInt(it[0]), Integer.parseInt(it[1]))));

  /// The leader of each epoch after the first had all committed records of its predecessor.
  record Epochs(int first, int last) {}

  /// @param removalEpoch -1 until a replica has been removed
  private record Observed(int firstEpoch, int removalEpoch) {}

  private final Map<PartitionKey, Observed> observed = new HashMap<>();

  /// The last epoch that is known to follow this one through clean elections alone, if it has had a
  /// leader. That always holds for the very next epoch.
  static int lastEpoch(MetadataImage image, TopicIdPartition id, int epoch) {
    return TABLE.get(image, PartitionKey.of(id)) instanceof Epochs clean && clean.first <= epoch
        ? Math.max(clean.last, epoch + 1)
        : epoch + 1;
  }

  void record(int nodeId, MetadataRows rows, TopicsDelta delta, MetadataImage image) {
    if (!delta.deletedTopicIds().isEmpty()) {
      observed.keySet().removeIf(key -> delta.deletedTopicIds().contains(key.topicId()));
    }
    List<Put> puts = new ArrayList<>();
    for (var topic : delta.changedTopics().values()) {
      topic
          .partitionChanges()
          .forEach((index, now) -> {
            var key = new PartitionKey(topic.id(), index);
            if (delta.image().getPartition(topic.id(), index)
                    instanceof PartitionRegistration before
                && observed.compute(key, (_, old) -> observe(old, before, now))
                    instanceof Observed seen
                && seen.removalEpoch >= 0
                && now.leader == nodeId
                && now.leaderEpoch != before.leaderEpoch) {
              puts.add(TABLE.put(image, key, new Epochs(seen.firstEpoch, now.leaderEpoch)));
            }
          });
    }
    if (!puts.isEmpty()) {
      puts.addAll(TABLE.removeIf(image, key -> image.topics().getTopic(key.topicId()) == null));
      var _ = rows.write(puts);
    }
  }

  /// Returns null if there is nothing to remember.
  private static @Nullable Observed observe(
      @Nullable Observed old, PartitionRegistration before, PartitionRegistration now) {
    if (!isClean(before, now) || (old == null && now.leader == before.leader)) {
      return null;
    }
    Observed seen = old == null ? new Observed(before.leaderEpoch, -1) : old;
    if (Arrays.stream(before.replicas)
        .anyMatch(
            it -> !Replicas.contains(before.isr, it) && !Replicas.contains(now.replicas, it))) {
      return new Observed(seen.firstEpoch, now.leaderEpoch);
    }
    if (seen.removalEpoch >= 0 && now.leaderEpoch <= seen.removalEpoch + EPOCHS_AFTER_REMOVAL) {
      return seen;
    }
    return now.isr.length < now.replicas.length ? new Observed(seen.firstEpoch, -1) : null;
  }

  /// A delta may merge changes. An unclean election can hide in two of them, or in three if its
  /// leader first had to leave the ISR.
  private static boolean isClean(PartitionRegistration before, PartitionRegistration now) {
    int changes = now.partitionEpoch - before.partitionEpoch;
    return before.hasLeader()
        && now.hasLeader()
        && now.leaderRecoveryState == LeaderRecoveryState.RECOVERED
        && (now.leaderEpoch == before.leaderEpoch
            || (now.leaderEpoch == before.leaderEpoch + 1
                && (now.leader == before.leader
                    || changes <= (Replicas.contains(before.isr, now.leader) ? 2 : 1))));
  }
}
