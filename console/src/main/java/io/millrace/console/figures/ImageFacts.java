package io.millrace.console.figures;

import io.millrace.admin.health.ClusterFacts;
import io.millrace.admin.health.Diagnosis;
import io.millrace.admin.health.InternalTopicHealth;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.image.ClusterImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.BrokerRegistration;
import org.apache.kafka.metadata.PartitionRegistration;

/// The cluster as this node's metadata has it, for a diagnosis.
record ImageFacts(
    SortedMap<Integer, Node> brokers,
    Map<Integer, Map<String, LogDirDescription>> directories,
    SortedMap<String, TopicDescription> topics,
    int partitionCount)
    implements ClusterFacts {

  /// @param listener by which brokers reach each other
  /// @param seen the topics that count
  static ImageFacts of(
      ClusterImage cluster,
      TopicShapes shapes,
      String listener,
      Map<Integer, Map<String, LogDirDescription>> directories,
      Predicate<String> seen) {
    SortedMap<Integer, Node> brokers = new TreeMap<>();
    cluster.brokers().forEach((id, broker) -> brokers.put(id, node(broker, listener)));
    boolean brokersAreWell =
        directories.keySet().containsAll(shapes.ofBrokers().keySet())
            && directories.values().stream().noneMatch(Diagnosis::hasFullDisk);
    SortedMap<String, TopicDescription> topics = new TreeMap<>();
    Map<Integer, Node> gone = new HashMap<>();
    int count = 0;
    for (TopicShapes.Shape shape : shapes.byName()) {
      if (seen.test(shape.name())) {
        count += shape.partitions();
        if (!(brokersAreWell && shape.isWhole()) || InternalTopicHealth.isInternal(shape.name())) {
          topics.put(shape.name(), describe(shapes.source().getTopic(shape.name()), brokers, gone));
        }
      }
    }
    return new ImageFacts(brokers, directories, topics, count);
  }

  private static TopicDescription describe(
      TopicImage topic, Map<Integer, Node> brokers, Map<Integer, Node> gone) {
    List<TopicPartitionInfo> partitions = new ArrayList<>();
    topic
        .partitions()
        .forEach((index, partition) -> partitions.add(info(index, partition, brokers, gone)));
    return new TopicDescription(topic.name(), false, partitions);
  }

  private static Node node(BrokerRegistration broker, String listener) {
    Endpoint at = broker.listeners().get(listener);
    return new Node(
        broker.id(),
        at == null ? "" : at.host(),
        at == null ? -1 : at.port(),
        broker.rack().orElse(null),
        broker.fenced());
  }

  private static TopicPartitionInfo info(
      int index,
      PartitionRegistration partition,
      Map<Integer, Node> brokers,
      Map<Integer, Node> gone) {
    return new TopicPartitionInfo(
        index,
        partition.leader < 0 ? null : node(partition.leader, brokers, gone),
        nodes(partition.replicas, brokers, gone),
        nodes(partition.isr, brokers, gone));
  }

  private static List<Node> nodes(int[] ids, Map<Integer, Node> brokers, Map<Integer, Node> gone) {
    return Arrays.stream(ids).mapToObj(id -> node(id, brokers, gone)).toList();
  }

  private static Node node(int id, Map<Integer, Node> brokers, Map<Integer, Node> gone) {
    Node node = brokers.get(id);
    return node == null ? gone.computeIfAbsent(id, it -> new Node(it, "", -1)) : node;
  }
}
