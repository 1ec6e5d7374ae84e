package io.millrace.replication.partition;

import io.millrace.directories.LogDirectories;
import io.millrace.log.segment.CorruptRange;
import io.millrace.replication.limits.ReplicationQuotas;
import io.millrace.replication.limits.ReplicationSettings;
import io.millrace.replication.state.RoleChange;
import io.millrace.runtime.Clock;
import java.io.IOException;
import org.apache.kafka.common.TopicIdPartition;

/// A host that admits every follower, and ignores what a partition reports.
class QuietHost implements ReplicaHost {
  private final Clock clock;

  QuietHost(Clock clock) {
    this.clock = clock;
  }

  @Override
  public ReplicationQuotas quotas() {
    return new ReplicationQuotas(clock, settings());
  }

  @Override
  public ReplicationSettings settings() {
    return ReplicationSettings.DEFAULTS;
  }

  @Override
  public long nanos() {
    return clock.nanos();
  }

  @Override
  public boolean isDirectoryOffline(TopicIdPartition partition, int brokerId) {
    return false;
  }

  @Override
  public boolean mayJoinIsr(int brokerId, long brokerEpoch) {
    return true;
  }

  @Override
  public boolean hearsOfMetadata() {
    return true;
  }

  @Override
  public void onRoleChange(RoleChange change) {}

  @Override
  public void onProposal(Partition partition) {}

  @Override
  public void requestFlush(Partition partition) {}

  @Override
  public void storeLogStart(Partition partition) {}

  @Override
  public void onDiskFailure(Partition partition, IOException cause) {
    throw new AssertionError(cause);
  }

  @Override
  public void maintain(Partition partition, LogDirectories.DiskStep step) throws IOException {
    step.run();
  }

  @Override
  public void suspect(Partition partition, long offset) {}

  @Override
  public void repair(Partition partition, CorruptRange range) {}
}
