package io.millrace.server.balancer;

import io.millrace.admin.balance.Plan;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.metadata.Replicas;
import org.jspecify.annotations.Nullable;

/// The replicas that the balancer moves away, until their files are deleted
/// (`log.segment.delete.delay.ms`). They count as free space, or a full disk would be emptied far
/// too much. A new active controller does not know them, and may move more than necessary.
///
/// Confined to the `metadata` loop.
final class PendingDeletions {

  private static final long MOVING = Long.MAX_VALUE;

  private record Deletion(TopicPartition partition, int broker, long bytes, long untilNanos) {}

  private final long delayNanos;
  private final List<Deletion> deletions = new ArrayList<>();

  /// @param delayMs how long files stay on the disk
  PendingDeletions(long delayMs) {
    this.delayNanos = delayMs * 1_000_000;
  }

  void add(List<Plan.Change> changes) {
    for (Plan.Change change : changes) {
      for (int broker : change.from()) {
        if (!change.to().contains(broker)) {
          deletions.add(new Deletion(change.partition(), broker, change.bytes(), MOVING));
        }
      }
    }
  }

  /// The bytes by broker. Forgets the moves that were refused or cancelled.
  Map<Integer, Long> bytes(MetadataImage image, long nowNanos) {
    deletions.removeIf(it ->
        it.untilNanos <= nowNanos
            || (find(image, it) instanceof PartitionRegistration state
                && !Replicas.contains(state.removingReplicas, it.broker)));
    deletions.replaceAll(it ->
        it.untilNanos == MOVING && find(image, it) == null
            ? new Deletion(it.partition, it.broker, it.bytes, nowNanos + delayNanos)
            : it);
    Map<Integer, Long> bytes = new TreeMap<>();
    deletions.forEach(it -> bytes.merge(it.broker, it.bytes, Long::sum));
    return bytes;
  }

  /// Null if the broker has no replica of the partition.
  private static @Nullable PartitionRegistration find(MetadataImage image, Deletion deletion) {
    return image.topics().getTopic(deletion.partition.topic()) instanceof TopicImage topic
            && topic.partitions().get(deletion.partition.partition())
                instanceof PartitionRegistration state
            && Replicas.contains(state.replicas, deletion.broker)
        ? state
        : null;
  }
}
