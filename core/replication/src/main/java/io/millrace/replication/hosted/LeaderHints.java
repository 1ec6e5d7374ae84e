package io.millrace.replication.hosted;

import io.millrace.replication.partition.Partition;
import io.millrace.replication.state.KnownLeader;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.BrokerRegistration;
import org.apache.kafka.metadata.PartitionRegistration;
import org.jspecify.annotations.Nullable;

/// Who leads the partitions that a client asked the wrong broker for, so that it can go there at
/// once (KIP-951): `CurrentLeader` in a partition's part of the answer, `NodeEndpoints` at its end.
/// Belongs to one answer.
public final class LeaderHints {

  private final MetadataImage image;
  private final TopicTable hosted;
  private final ListenerName listener;
  private final Map<Integer, Node> nodes = new TreeMap<>();

  /// A partition's leader; both are -1 where the metadata knows none.
  public record Leader(int id, int epoch) {}

  /// @param hosted what this broker has replicas of: they follow the metadata before the image is
  ///   shown, so that who has just ceased to lead knows its successor
  /// @param listener whose addresses the client understands
  public LeaderHints(MetadataImage image, TopicTable hosted, ListenerName listener) {
    this.image = image;
    this.hosted = hosted;
    this.listener = listener;
  }

  /// Looks a leader up; its address will be part of the answer.
  public Leader leader(@Nullable TopicImage topic, int index) {
    PartitionRegistration partition = topic == null ? null : topic.partitions().get(index);
    if (topic == null || partition == null) {
      return new Leader(-1, -1);
    }
    Leader leader =
        newer(
            new Leader(partition.leader, partition.leaderEpoch),
            hosted.partition(new TopicPartition(topic.name(), index)));
    BrokerRegistration broker = image.cluster().broker(leader.id());
    if (broker != null && !broker.fenced()) {
      broker.node(listener.value()).ifPresent(node -> nodes.put(node.id(), node));
    }
    return leader;
  }

  private static Leader newer(Leader shown, @Nullable Partition replica) {
    KnownLeader known = replica == null ? null : replica.knownLeader();
    return known != null && known.epoch() > shown.epoch()
        ? new Leader(known.id(), known.epoch())
        : shown;
  }

  /// The leaders that were looked up.
  public Collection<Node> nodes() {
    return nodes.values();
  }

  public MetadataImage image() {
    return image;
  }
}
