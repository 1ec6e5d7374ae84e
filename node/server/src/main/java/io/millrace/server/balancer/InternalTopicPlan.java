package io.millrace.server.balancer;

import io.millrace.admin.health.ImageFacts;
import io.millrace.admin.replica.ReplicationFactor;
import io.millrace.config.EffectiveConfig;
import io.millrace.metadata.identity.MetadataRestores;
import io.millrace.server.api.InternalTopics;
import io.millrace.spi.InternalTopic;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.BrokerRegistration;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.metadata.Replicas;

/// The next step that gives an internal topic the replicas that a new one would get. Pure.
///
/// The topic's `min.insync.replicas` was capped at its creation. It rises once so many replicas are
/// in sync, so that no write fails, and before the last replica is added, so that the metadata
/// alone shows whether that step is due. A complete topic keeps any value that an operator sets.
final class InternalTopicPlan {
  static final String MIN_ISR = TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG;

  sealed interface Step {}

  record AddReplicas(String topic, Map<TopicPartition, List<Integer>> targets) implements Step {}

  record RaiseMinIsr(String topic, int value) implements Step {}

  private InternalTopicPlan() {}

  /// A topic is left to the leader of its first partition.
  static Optional<Step> next(MetadataImage image, EffectiveConfig config, int nodeId) {
    return InternalTopics.NAMES.stream()
        .flatMap(name -> Optional.ofNullable(image.topics().getTopic(name)).stream())
        .filter(it ->
            it.partitions().get(0) instanceof PartitionRegistration first && first.leader == nodeId)
        .flatMap(topic -> next(image, config, topic).stream())
        .findFirst();
  }

  private static Optional<Step> next(
      MetadataImage image, EffectiveConfig config, TopicImage topic) {
    int brokers =
        (int)
            image.cluster().brokers().values().stream()
                .filter(InternalTopicPlan::isAssignable)
                .count();
    // A second broker often replaces the first, which could not be drained of a second replica.
    CreatableTopic wanted =
        InternalTopics.creatable(
            topic.name(), config, brokers < InternalTopic.USUAL_REPLICAS ? 1 : brokers);
    int factor = Math.min(wanted.replicationFactor(), brokers);
    if (topic.partitions().values().stream().allMatch(it -> it.replicas.length >= factor)
        || MetadataRestores.isUnconfirmed(image)) {
      return Optional.empty();
    }
    int minIsr =
        wanted.configs().find(MIN_ISR) instanceof CreatableTopicConfig setting
            ? Integer.parseInt(setting.value())
            : 0;
    if (minIsr >= factor || minIsr <= storedMinIsr(image, topic)) {
      return addReplicas(image, topic, factor);
    }
    return topic.partitions().values().stream().allMatch(it -> it.isr.length >= minIsr)
        ? Optional.of(new RaiseMinIsr(topic.name(), minIsr))
        : addReplicas(image, topic, minIsr);
  }

  /// A topic without its own value follows the cluster's, and needs no change.
  private static int storedMinIsr(MetadataImage image, TopicImage topic) {
    var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic.name());
    return image.configs().configMapForResource(resource).get(MIN_ISR) instanceof String value
        ? Integer.parseInt(value.strip())
        : Integer.MAX_VALUE;
  }

  private static Optional<Step> addReplicas(MetadataImage image, TopicImage topic, int factor) {
    Map<TopicPartition, List<Integer>> current = new LinkedHashMap<>();
    new TreeMap<>(topic.partitions())
        .forEach((index, state) -> {
          if (state.replicas.length < factor && isSettled(state)) {
            current.put(new TopicPartition(topic.name(), index), Replicas.toList(state.replicas));
          }
        });
    if (current.isEmpty()) {
      return Optional.empty();
    }
    // The planner avoids fenced brokers, and counts their racks.
    SortedMap<Integer, Node> brokers = new TreeMap<>();
    image
        .cluster()
        .brokers()
        .forEach((id, it) ->
            brokers.put(id, new Node(id, "", -1, it.rack().orElse(null), !isAssignable(it))));
    var cluster = new ImageFacts(brokers, Map.of(), new TreeMap<>(), 0);
    return Optional.of(
        new AddReplicas(topic.name(), ReplicationFactor.raise(cluster, current, factor)));
  }

  private static boolean isSettled(PartitionRegistration state) {
    return state.hasLeader()
        && state.isr.length == state.replicas.length
        && state.addingReplicas.length + state.removingReplicas.length == 0;
  }

  private static boolean isAssignable(BrokerRegistration broker) {
    return !broker.fenced() && !broker.inControlledShutdown() && broker.hasUncordonedDirs();
  }
}
