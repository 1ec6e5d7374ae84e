package io.millrace.replication;

import io.millrace.replication.hosted.HostedTopic;
import io.millrace.replication.hosted.TopicTable;
import io.millrace.replication.policy.PartitionPolicy;
import io.millrace.replication.policy.PolicySource;
import io.millrace.replication.state.TopicSettings;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.image.ConfigurationsDelta;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;

/// Adds the policy of all [PolicySource]s to a topic's configured settings. Thread-safe.
final class TopicPolicies implements TopicSettings.Source {

  private final TopicSettings.Source configured;
  private final List<PolicySource> sources = new CopyOnWriteArrayList<>();

  TopicPolicies(TopicSettings.Source configured) {
    this.configured = configured;
  }

  void add(PolicySource source) {
    sources.add(source);
  }

  @Override
  public TopicSettings of(MetadataImage image, String topic) {
    TopicSettings settings = configured.of(image, topic);
    PartitionPolicy policy = settings.policy();
    for (PolicySource source : sources) {
      policy = source.extend(policy, image, topic, settings.log());
    }
    return settings.withPolicy(policy);
  }

  static boolean changesBrokers(ConfigurationsDelta configs) {
    return configs.changes().keySet().stream()
        .anyMatch(it -> it.type() == ConfigResource.Type.BROKER);
  }

  /// The topics whose settings or policy the delta's configuration records may have changed.
  Collection<HostedTopic> affected(TopicTable table, MetadataDelta delta, MetadataImage image) {
    Optional<Predicate<String>> newPolicy =
        sources.stream()
            .flatMap(source -> Stream.ofNullable(source.changedTopics(delta, image)))
            .reduce(Predicate::or);
    if (changesBrokers(delta.configsDelta())) {
      return table.topics();
    }
    Set<String> named =
        delta.configsDelta().changes().keySet().stream()
            .filter(resource -> resource.type() == ConfigResource.Type.TOPIC)
            .map(ConfigResource::name)
            .collect(Collectors.toCollection(TreeSet::new));
    return newPolicy.isEmpty()
        ? named.stream().map(table::topic).filter(Objects::nonNull).toList()
        : table.topics().stream()
            .filter(topic -> named.contains(topic.name()) || newPolicy.get().test(topic.name()))
            .toList();
  }
}
