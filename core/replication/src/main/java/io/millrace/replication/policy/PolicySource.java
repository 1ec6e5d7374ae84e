package io.millrace.replication.policy;

import io.millrace.log.config.LogConfig;
import java.util.function.Predicate;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;

/// Derives one feature's part of each topic's policy from the metadata. Thread-safe.
public interface PolicySource {

  /// Adds this source's rules. Returns `policy` itself for a topic that needs none.
  PartitionPolicy extend(PartitionPolicy policy, MetadataImage image, String topic, LogConfig log);

  /// Selects the topics whose rules a change of configuration records has changed; null if it
  /// cannot have changed any. A change of a topic's or a broker's own settings need not be
  /// reported.
  default @Nullable Predicate<String> changedTopics(MetadataDelta delta, MetadataImage image) {
    return null;
  }
}
