package io.millrace.spi;

import org.apache.kafka.image.MetadataImage;

/// Lets a feature suspend the commits of offsets and transactions for some topics. Clients get
/// COORDINATOR_NOT_AVAILABLE, and retry. Called for each commit, on any thread.
public interface CommitFence {

  /// False if no topic is fenced, which saves the lookup of a transaction's partitions.
  boolean isActive(MetadataImage image);

  boolean fences(MetadataImage image, String topic);

  /// Whether another cluster keeps the group's offsets in this topic. A transaction cannot commit
  /// them here, and must abort.
  boolean hasMoved(MetadataImage image, String group, String topic);
}
