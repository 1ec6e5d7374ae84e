package io.millrace.replication.partition;

import io.millrace.log.config.LogConfig;
import io.millrace.replication.state.LeaderState;
import io.millrace.replication.state.TopicSettings;

/// Applies metadata to a partition of a topic with default settings.
public final class Assigned {
  private Assigned() {}

  public static void to(
      Partition partition, int leader, int epoch, int partitionEpoch, int[] replicas, int[] isr) {
    var state = new LeaderState(leader, epoch, partitionEpoch, replicas, isr, false);
    partition.transitions().apply(state, new TopicSettings(LogConfig.DEFAULTS, 1));
  }
}
