package io.millrace.linking.partition;

import io.millrace.log.config.LogConfig;
import io.millrace.metadata.link.LinkedTopic;
import io.millrace.metadata.table.TableRegistry;
import io.millrace.replication.policy.PartitionPolicy;
import io.millrace.replication.policy.PolicySource;
import java.util.function.Predicate;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;

/// Derives a topic's rules from its role in a link, its lease, and its closed cut. A cluster that
/// was never linked keeps the default policy.
public final class LinkPolicies implements PolicySource {

  @Override
  public PartitionPolicy extend(
      PartitionPolicy policy, MetadataImage image, String topic, LogConfig log) {
    var limits = new LinkLimits(LinkedTopic.of(image, topic), LinkConstraints.of(image, topic));
    LinkConstraints constraints = limits.constraints();
    if (constraints.clusterIsLinked() || constraints.lease() != null) {
      policy = policy.withAppends(new LinkedAppends(limits));
    }
    if (limits.topic() != null || constraints.formerlyCompacted()) {
      policy = policy.withHistory(new LinkedHistory(limits));
    }
    // Only the primary cluster applies retention.
    return limits.isReadOnly() ? policy.withCleanup(PartitionPolicy.Cleanup.NO_RETENTION) : policy;
  }

  @Override
  public @Nullable Predicate<String> changedTopics(MetadataDelta delta, MetadataImage image) {
    if (delta.configsDelta().changes().keySet().stream().noneMatch(LinkPolicies::isLinkState)) {
      return null;
    }
    return topic ->
        LinkedTopic.differs(delta.image(), image, topic)
            || LinkConstraints.differs(delta.image(), image, topic);
  }

  private static boolean isLinkState(ConfigResource resource) {
    return TableRegistry.isStoredName(resource.name())
        && !resource.name().equals(TableRegistry.DELETED_TOPICS.resourceName());
  }
}
