package io.millrace.replication.partition;

import io.millrace.log.config.LogConfig;
import io.millrace.replication.state.LeaderState;
import io.millrace.replication.state.TopicSettings;

/// Applies metadata to a partition of a topic with write caching.
public final class Assigned {
  /// For tests that expect an append to count at once, without running a journal.
  public static final LogConfig CACHING = LogConfig.DEFAULTS.with(LogConfig.WRITE_CACHING, true);

  private Assigned() {}

  public static void to(
      Partition partition, int leader, int epoch, int partitionEpoch, int[] replicas, int[] isr) {
    var state = new LeaderState(leader, epoch, partitionEpoch, replicas, isr, false);
    partition.transitions().apply(state, new TopicSettings(CACHING, 1));
  }
}
