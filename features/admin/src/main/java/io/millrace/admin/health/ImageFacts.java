package io.millrace.admin.health;

import io.millrace.log.config.SystemTopics;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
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
import org.apache.kafka.image.TopicsImage;
import org.apache.kafka.metadata.BrokerRegistration;
import org.apache.kafka.metadata.PartitionRegistration;

/// The cluster as this node's metadata has it, for a diagnosis.
public record ImageFacts(
    SortedMap<Integer, Node> brokers,
    Map<Integer, Map<String, LogDirDescription>> directories,
    SortedMap<String, TopicDescription> topics,
    int partitionCount)
    implements ClusterFacts {

  /// @param listener by which brokers reach each other
  /// @param seen the topics that count
  public static ImageFacts of(
      ClusterImage cluster,
      TopicsImage all,
      String listener,
      Map<Integer, Map<String, LogDirDescription>> directories,
      Predicate<String> seen) {
    return of(cluster, all, listener, directories, seen, _ -> false);
  }

  /// @param required the topics to include even if they are fully replicated
  public static ImageFacts of(
      ClusterImage cluster,
      TopicsImage all,
      String listener,
      Map<Integer, Map<String, LogDirDescription>> directories,
      Predicate<String> seen,
      Predicate<String> required) {
    SortedMap<Integer, Node> brokers = new TreeMap<>();
    cluster.brokers().forEach((id, broker) -> brokers.put(id, node(broker, listener)));
    boolean anyDiskFull = directories.values().stream().anyMatch(Diagnosis::hasFullDisk);
    SortedMap<String, TopicDescription> topics = new TreeMap<>();
    Map<Integer, Node> gone = new HashMap<>();
    int count = 0;
    for (TopicImage topic : all.topicsByName().values()) {
      if (seen.test(topic.name())) {
        count += topic.partitions().size();
        if (anyDiskFull
            || required.test(topic.name())
            || SystemTopics.contains(topic.name())
            || !topic.partitions().values().stream()
                .allMatch(it -> isHealthy(it, directories.keySet()))) {
          topics.put(topic.name(), describe(topic, brokers, gone));
        }
      }
    }
    return new ImageFacts(brokers, directories, topics, count);
  }

  private static boolean isHealthy(PartitionRegistration partition, Set<Integer> responding) {
    for (int replica : partition.replicas) {
      if (!responding.contains(replica)) {
        return false;
      }
    }
    return partition.leader >= 0 && partition.isr.length == partition.replicas.length;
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
