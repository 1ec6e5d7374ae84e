package io.millrace.toolkit.tier;

import io.millrace.tiering.store.Owner;
import io.millrace.tiering.store.PartitionManifest;
import io.millrace.tiering.store.objects.Takeovers.Ownership;
import io.millrace.toolkit.CommandFailure;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;

/// Takes topics over from the owners that one restore has reviewed. A topic's first partition
/// decides between overlapping restores. The loser takes no further topics, so that they do not end
/// up in two clusters.
public final class RestoreOwnership {
  private final OpenStore store;
  private final Map<Uuid, Ownership> reviewed = new HashMap<>();
  private boolean lost;

  /// Must precede the review.
  public RestoreOwnership(OpenStore store, List<TopicIdPartition> partitions) {
    this.store = store;
    partitions.forEach(
        it -> reviewed.computeIfAbsent(it.topicId(), _ -> store.ownership(first(it))));
  }

  /// @return the manifests as the former owner has left them
  public List<PartitionManifest> takeOver(List<PartitionManifest> topic, Owner owner) {
    TopicIdPartition first = first(topic.getFirst().partition());
    if (lost
        || !(reviewed.get(first.topicId()) instanceof Ownership expected)
        || !store.takeOverFrom(first, expected, owner)) {
      throw lose(first);
    }
    return topic.stream().map(each -> store.takeOver(each.partition(), owner)).toList();
  }

  /// Fails if another restore has taken the topic over since [#takeOver]. Otherwise, the restores
  /// that have been reviewed so far will fail.
  public void confirm(List<PartitionManifest> topic, Owner owner) {
    TopicIdPartition first = first(topic.getFirst().partition());
    if (!store.confirmTakeover(first, owner)) {
      throw lose(first);
    }
  }

  /// The topic has appeared in the cluster. If an earlier restore has created it, [#takeOver] has
  /// fenced its leaders, which is undone.
  public CommandFailure onTopicExists(List<PartitionManifest> topic, Owner owner) {
    TopicIdPartition first = first(topic.getFirst().partition());
    Optional.ofNullable(reviewed.get(first.topicId()))
        .filter(it -> !it.active())
        .flatMap(Ownership::owner)
        .filter(former -> former.clusterId().equals(owner.clusterId()))
        .ifPresent(
            former -> topic.forEach(each -> store.giveBack(each.partition(), owner, former)));
    return topicExists(first.topic());
  }

  public static CommandFailure topicExists(String topic) {
    return CommandFailure.failed(
        "another restore or a client has created topic " + topic + " meanwhile",
        "run this command again to see which");
  }

  private CommandFailure lose(TopicIdPartition partition) {
    lost = true;
    return CommandFailure.failed(
        "topic "
            + partition.topic()
            + " is not restored here, because another restore of this store has run meanwhile. Cluster "
            + store.owner(partition).map(Owner::clusterId).orElse("(unknown)")
            + " owns the topic",
        "use that cluster. To restore here instead, stop it, and run this command again");
  }

  private static TopicIdPartition first(TopicIdPartition partition) {
    return new TopicIdPartition(partition.topicId(), 0, partition.topic());
  }
}
