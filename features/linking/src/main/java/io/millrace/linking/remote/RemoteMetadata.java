package io.millrace.linking.remote;

import io.millrace.admin.link.ClusterIdentity;
import io.millrace.peer.Peers;
import io.millrace.runtime.Invariant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.LeaderNotAvailableException;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.jspecify.annotations.Nullable;

/// The brokers and topics of a remote cluster at one moment. Immutable.
///
/// @param peers opens connections to these brokers
/// @param topics by id, in the order of their names; partitions in the order of their indexes
public record RemoteMetadata(
    ClusterIdentity identity,
    Peers peers,
    Map<Integer, Node> brokers,
    Map<Uuid, MetadataResponseTopic> topics,
    List<String> topicsWithoutId) {

  /// @param response from a [MetadataParser]
  static RemoteMetadata of(ClusterIdentity identity, Peers peers, MetadataResponseData response) {
    Map<Integer, Node> brokers = new TreeMap<>();
    response
        .brokers()
        .forEach(it -> brokers.put(it.nodeId(), new Node(it.nodeId(), it.host(), it.port())));
    Map<Uuid, MetadataResponseTopic> topics = new LinkedHashMap<>();
    List<String> withoutId = new ArrayList<>();
    response.topics().stream()
        .filter(topic -> !topic.partitions().isEmpty())
        .sorted(Comparator.comparing(MetadataResponseTopic::name))
        .forEach(topic -> {
          if (Uuid.RESERVED.contains(topic.topicId())) {
            withoutId.add(topic.name());
          } else {
            topics.put(topic.topicId(), topic);
          }
        });
    return new RemoteMetadata(identity, peers, brokers, topics, withoutId);
  }

  public @Nullable MetadataResponsePartition partition(Uuid topicId, int index) {
    MetadataResponseTopic topic = topics.get(topicId);
    return topic == null || index >= topic.partitions().size()
        ? null
        : topic.partitions().get(index);
  }

  /// @throws LeaderNotAvailableException if the partition is unknown or has no leader
  public Node leader(TopicIdPartition id) {
    if (partition(id.topicId(), id.partition()) instanceof MetadataResponsePartition partition
        && brokers.get(partition.leaderId()) instanceof Node leader) {
      return leader;
    }
    throw new LeaderNotAvailableException(
        "The source has no leader for " + id.topicPartition() + ".");
  }

  /// Whether the response has a later leader epoch for any partition.
  boolean isOlderThan(MetadataResponseData other) {
    return other.topics().stream()
        .anyMatch(topic ->
            topic.partitions().stream()
                .anyMatch(it ->
                    partition(topic.topicId(), it.partitionIndex())
                            instanceof MetadataResponsePartition known
                        && known.leaderEpoch() < it.leaderEpoch()));
  }

  /// The remote name of a known topic.
  public String name(Uuid topicId) {
    return Invariant.present(topics.get(topicId), "a remote topic").name();
  }

  public String clusterId() {
    return identity.clusterId();
  }
}
