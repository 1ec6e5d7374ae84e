package io.millrace.server.api.data;

import io.millrace.directories.LogDirectories;
import io.millrace.replication.Partitions;
import io.millrace.replication.hosted.TopicTable;
import io.millrace.replication.region.RegionLinks;
import io.millrace.replication.session.PartitionKey;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.jspecify.annotations.Nullable;

/// Tells partitions that live elsewhere from those that do not exist. Any thread.
public final class ClusterTopics {

  private final Partitions partitions;
  private final Supplier<MetadataImage> image;
  private final @Nullable ReplicaChoice choice;

  public ClusterTopics(Partitions partitions, Supplier<MetadataImage> image) {
    this(partitions, image, null);
  }

  /// @param choice where consumers may be sent to other replicas, null where they never are
  public ClusterTopics(
      Partitions partitions, Supplier<MetadataImage> image, @Nullable ReplicaChoice choice) {
    this.partitions = partitions;
    this.image = image;
    this.choice = choice;
  }

  /// Null if a consumer in that rack is never sent to another replica.
  @Nullable ReplicaChoice replicaChoice(String rack) {
    return choice != null && choice.mayRedirect(rack) ? choice : null;
  }

  /// What this broker hosts.
  public TopicTable hosted() {
    return partitions.table();
  }

  boolean isIsolated() {
    return partitions.lease().isIsolated();
  }

  RegionLinks regionLinks() {
    return partitions.regionLinks();
  }

  public MetadataImage image() {
    return image.get();
  }

  /// Null for an id that does not exist.
  @Nullable String nameOf(Uuid topicId) {
    TopicImage topic = image.get().topics().getTopic(topicId);
    return topic == null ? null : topic.name();
  }

  boolean exists(String topic, int index) {
    return absent(topic, index) == Errors.NOT_LEADER_OR_FOLLOWER;
  }

  /// Why a partition named by topic is not here: UNKNOWN_TOPIC_OR_PARTITION or
  /// NOT_LEADER_OR_FOLLOWER.
  public Errors absent(String topic, int index) {
    return absent(image.get().topics().getTopic(topic), index, Errors.UNKNOWN_TOPIC_OR_PARTITION);
  }

  /// Why a partition named by topic id is not here: UNKNOWN_TOPIC_ID, UNKNOWN_TOPIC_OR_PARTITION or
  /// NOT_LEADER_OR_FOLLOWER.
  public Errors absent(Uuid topicId, int index) {
    return absent(image.get().topics().getTopic(topicId), index, Errors.UNKNOWN_TOPIC_ID);
  }

  Errors absent(PartitionKey key) {
    String name = key.topic();
    return name != null ? absent(name, key.index()) : absent(key.topicId(), key.index());
  }

  private static Errors absent(@Nullable TopicImage topic, int index, Errors unknownTopic) {
    if (topic == null) {
      return unknownTopic;
    }
    return topic.partitions().containsKey(index)
        ? Errors.NOT_LEADER_OR_FOLLOWER
        : Errors.UNKNOWN_TOPIC_OR_PARTITION;
  }

  LogDirectories directories() {
    return partitions.directories();
  }
}
