package io.millrace.server;

import io.millrace.log.config.LogConfig;
import io.millrace.metadata.identity.MetadataRestores;
import io.millrace.replication.policy.PartitionPolicy;
import io.millrace.replication.policy.PolicySource;
import java.util.function.Predicate;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;

/// Pauses retention and compaction until an operator has confirmed a restore of the metadata, which
/// may have brought back outdated topic settings.
final class RestorePolicy implements PolicySource {

  @Override
  public PartitionPolicy extend(
      PartitionPolicy policy, MetadataImage image, String topic, LogConfig log) {
    return MetadataRestores.isUnconfirmed(image) && !Topic.isInternal(topic)
        ? policy.withCleanup(PartitionPolicy.Cleanup.PAUSED)
        : policy;
  }

  @Override
  public @Nullable Predicate<String> changedTopics(MetadataDelta delta, MetadataImage image) {
    return MetadataRestores.isUnconfirmed(delta.image()) != MetadataRestores.isUnconfirmed(image)
        ? _ -> true
        : null;
  }
}
