package io.millrace.replication;

import io.millrace.replication.policy.PartitionPolicy;
import io.millrace.replication.policy.PolicySource;
import io.millrace.replication.state.TopicSettings;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;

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

  /// See [PolicySource#changedTopics].
  @Nullable Predicate<String> changedTopics(MetadataDelta delta, MetadataImage image) {
    Predicate<String> changed = null;
    for (PolicySource source : sources) {
      Predicate<String> more = source.changedTopics(delta, image);
      if (more != null) {
        changed = changed == null ? more : changed.or(more);
      }
    }
    return changed;
  }
}
