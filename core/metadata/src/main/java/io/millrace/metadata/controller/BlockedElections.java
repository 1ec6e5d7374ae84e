package io.millrace.metadata.controller;

import io.millrace.metadata.image.ImageListener;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.controller.EligibleLeaders;
import org.apache.kafka.controller.QuorumController;
import org.apache.kafka.image.ClusterImage;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicDelta;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.image.loader.LoaderManifest;
import org.apache.kafka.metadata.LeaderConstants;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.metadata.Replicas;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds offline partitions that wait for an eligible leader which is no replica any more.
///
/// Kafka's controller elects the last known leader only when no eligible one is left (KIP-966). A
/// replica that a reassignment took away stays eligible, so the partition would wait for ever.
///
/// The controller also holds no election when a replica is assigned to an online directory again,
/// as after its missing log has returned. Such partitions are found here too.
///
/// Every controller keeps the list, and the active one acts on it. On the `metadata` loop.
public final class BlockedElections implements ImageListener {

  private static final Logger LOG = LoggerFactory.getLogger(BlockedElections.class);

  private final int nodeId;
  private final QuorumController controller;
  private final Set<TopicPartition> blocked = new LinkedHashSet<>();
  private boolean leads;

  public BlockedElections(int nodeId, QuorumController controller) {
    this.nodeId = nodeId;
    this.controller = controller;
  }

  @Override
  public void onImage(MetadataDelta delta, MetadataImage image, LoaderManifest manifest) {
    if (delta.topicsDelta() != null) {
      blocked.removeIf(partition -> !isBlocked(registration(image, partition), image.cluster()));
      delta
          .topicsDelta()
          .changedTopics()
          .values()
          .forEach(topic -> noteBlocked(topic, image.cluster()));
    }
    unblock();
  }

  @Override
  public void onLeaderChange(int leaderId, int epoch) {
    leads = leaderId == nodeId;
    unblock();
  }

  private void noteBlocked(TopicDelta topic, ClusterImage brokers) {
    topic
        .partitionChanges()
        .forEach((index, now) -> {
          if (isBlocked(now, brokers)) {
            blocked.add(new TopicPartition(topic.name(), index));
          }
        });
  }

  /// A partition stays on the list until an image shows the change. So the next image repeats a
  /// call that failed.
  private void unblock() {
    if (leads && !blocked.isEmpty()) {
      var context = OwnRequests.context(new RequestHeaderData(), OptionalLong.empty());
      EligibleLeaders.electWithoutStrangers(controller, context, List.copyOf(blocked))
          .exceptionally(failure -> {
            LOG.debug("offline partitions keep their former replicas for now", failure);
            return null;
          });
    }
  }

  private static @Nullable PartitionRegistration registration(
      MetadataImage image, TopicPartition partition) {
    TopicImage topic = image.topics().getTopic(partition.topic());
    return topic == null ? null : topic.partitions().get(partition.partition());
  }

  private static boolean isBlocked(
      @Nullable PartitionRegistration partition, ClusterImage brokers) {
    return partition != null
        && partition.leader == LeaderConstants.NO_LEADER
        && (EligibleLeaders.hasStrangers(partition) || hasOnlineCandidate(partition, brokers));
  }

  private static boolean hasOnlineCandidate(PartitionRegistration partition, ClusterImage brokers) {
    int[] eligible = partition.elr.length > 0 ? partition.elr : partition.lastKnownElr;
    return Arrays.stream(partition.isr.length > 0 ? partition.isr : eligible)
        .filter(id -> Replicas.contains(partition.replicas, id))
        .mapToObj(brokers::broker)
        .anyMatch(broker ->
            broker != null
                && !broker.fenced()
                && !broker.inControlledShutdown()
                && broker.hasOnlineDir(partition.directory(broker.id())));
  }
}
