package io.millrace.replication.state;

import io.millrace.log.config.LogConfig;
import io.millrace.metadata.config.ReassignmentThrottles;
import io.millrace.metadata.link.LinkConstraints;
import io.millrace.metadata.link.LinkedTopic;
import io.millrace.replication.limits.ThrottledReplicas;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;

/// A topic's effective settings (its own, over the broker's dynamic and static ones, over Kafka's
/// defaults), as far as partitions care.
///
/// @param throttledLeaders replicas here that send to catching-up followers within a limit
/// @param throttledFollowers replicas here that catch up within a limit
/// @param reassignmentThrottles apply in addition, to replicas that are being added
/// @param linked null unless the topic is part of a cluster link
public record TopicSettings(
    LogConfig log,
    int minInSyncReplicas,
    ThrottledReplicas throttledLeaders,
    ThrottledReplicas throttledFollowers,
    ReassignmentThrottles reassignmentThrottles,
    int minInSyncRacks,
    boolean uncleanElection,
    @Nullable LinkedTopic linked,
    LinkConstraints constraints) {

  /// Without a cluster link.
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
        null,
        LinkConstraints.NONE);
  }

  /// With nothing throttled, and no regions required.
  public TopicSettings(LogConfig log, int minInSyncReplicas) {
    this(log, minInSyncReplicas, ThrottledReplicas.NONE, ThrottledReplicas.NONE, 1);
  }

  /// Sets `unclean.leader.election.enable`.
  public TopicSettings withUncleanElection(boolean enabled) {
    return new TopicSettings(
        log,
        minInSyncReplicas,
        throttledLeaders,
        throttledFollowers,
        reassignmentThrottles,
        minInSyncRacks,
        enabled,
        linked,
        constraints);
  }

  /// Only the primary cluster applies retention.
  public TopicSettings withLink(@Nullable LinkedTopic topic, LinkConstraints limits) {
    return new TopicSettings(
        topic == null || topic.mode() == LinkedTopic.Mode.WRITABLE ? log : log.withoutRetention(),
        minInSyncReplicas,
        throttledLeaders,
        throttledFollowers,
        reassignmentThrottles,
        minInSyncRacks,
        uncleanElection,
        topic,
        limits);
  }

  /// While paused, neither retention nor compaction removes records.
  public TopicSettings withCleanupPaused(boolean paused) {
    return new TopicSettings(
        paused
            ? log.withoutRetention().with(TopicConfig.MIN_COMPACTION_LAG_MS_CONFIG, Long.MAX_VALUE)
            : log,
        minInSyncReplicas,
        throttledLeaders,
        throttledFollowers,
        reassignmentThrottles,
        minInSyncRacks,
        uncleanElection,
        linked,
        constraints);
  }

  /// Where effective settings come from. Thread-safe.
  @FunctionalInterface
  public interface Source {
    TopicSettings of(MetadataImage image, String topic);
  }
}
