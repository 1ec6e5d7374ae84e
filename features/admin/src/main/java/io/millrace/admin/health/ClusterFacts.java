package io.millrace.admin.health;

import io.millrace.metadata.config.Rack;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.jspecify.annotations.Nullable;

/// What a diagnosis goes by: a cluster at one moment, whoever has looked.
public interface ClusterFacts {

  /// All that are registered, fenced ones too.
  SortedMap<Integer, Node> brokers();

  /// What the brokers that answered have on disk, as far as they tell it.
  Map<Integer, Map<String, LogDirDescription>> directories();

  /// By name. Fully replicated topics on healthy brokers may be missing, unless they are internal.
  SortedMap<String, TopicDescription> topics();

  /// Of all topics, the missing ones too.
  default int partitionCount() {
    return topics().values().stream().mapToInt(topic -> topic.partitions().size()).sum();
  }

  /// Who leads a partition as far as it is known; null where nobody does.
  default @Nullable Node leader(TopicPartition partition) {
    TopicDescription topic = topics().get(partition.topic());
    return topic == null
        ? null
        : topic.partitions().stream()
            .filter(info -> info.partition() == partition.partition())
            .findFirst()
            .map(TopicPartitionInfo::leader)
            .orElse(null);
  }

  default boolean isCordoned(int broker) {
    Map<String, LogDirDescription> dirs = directories().getOrDefault(broker, Map.of());
    return !dirs.isEmpty() && dirs.values().stream().allMatch(LogDirDescription::isCordoned);
  }

  /// The brokers that can take new replicas.
  default List<Node> assignableBrokers() {
    return brokers().values().stream()
        .filter(it -> !it.isFenced() && !isCordoned(it.id()))
        .toList();
  }

  /// Null if the broker has no rack or is not registered.
  default @Nullable String region(int broker) {
    return brokers().get(broker) instanceof Node node ? Rack.regionOf(node.rack()) : null;
  }

  /// The regions of all brokers. A plain rack is its own region.
  default SortedSet<String> regions() {
    return regionsOf(brokers().values());
  }

  default SortedSet<String> regionsOf(Collection<Node> nodes) {
    return nodes.stream()
        .map(node -> region(node.id()))
        .filter(Objects::nonNull)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /// Whether the racks name zones and several regions.
  default boolean spansRegions() {
    return Rack.spanRegions(
        brokers().values().stream().filter(Node::hasRack).map(Node::rack).toList());
  }
}
