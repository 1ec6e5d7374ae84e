package io.millrace.replication.state;

import io.millrace.log.config.LogConfig;
import io.millrace.metadata.config.ReassignmentThrottles;
import io.millrace.replication.limits.ThrottledReplicas;
import io.millrace.replication.policy.PartitionPolicy;
import org.apache.kafka.image.MetadataImage;

/// A topic's effective settings (its own, over the broker's dynamic and static ones, over Kafka's
/// defaults), as far as partitions care.
///
/// @param throttledLeaders replicas here that send to catching-up followers within a limit
/// @param throttledFollowers replicas here that catch up within a limit
/// @param reassignmentThrottles apply in addition, to replicas that are being added
public record TopicSettings(
    LogConfig log,
    int minInSyncReplicas,
    ThrottledReplicas throttledLeaders,
    ThrottledReplicas throttledFollowers,
    ReassignmentThrottles reassignmentThrottles,
    int minInSyncRacks,
    boolean uncleanElection,
    PartitionPolicy policy) {

  /// With the default policy.
  public TopicSettings(
      LogConfig log,
      int minInSyncReplicas,
      ThrottledReplicas throttledLeaders,
      ThrottledReplicas throttledFollowers,
      int minInSyncRacks) {
    this(
        log,
        minInSyncReplicas,
        throttledLeaders,
        throttledFollowers,
        ReassignmentThrottles.NONE,
        minInSyncRacks,
        false,
        PartitionPolicy.DEFAULT);
  }

  /// With nothing throttled, and no regions required.
  public TopicSettings(LogConfig log, int minInSyncReplicas) {
    this(log, minInSyncReplicas, ThrottledReplicas.NONE, ThrottledReplicas.NONE, 1);
  }

  /// Also limits the log's cleanup as the policy demands.
  public TopicSettings withPolicy(PartitionPolicy next) {
    return new TopicSettings(
        next.cleanup().applyTo(log),
        minInSyncReplicas,
        throttledLeaders,
        throttledFollowers,
        reassignmentThrottles,
        minInSyncRacks,
        uncleanElection,
        next);
  }

  /// Where effective settings come from. Thread-safe.
  @FunctionalInterface
  public interface Source {
    TopicSettings of(MetadataImage image, String topic);
  }
}
