package io.millrace.replication.partition;

import io.millrace.directories.LogDirectories;
import io.millrace.log.history.TruncationDriver.Saved;
import io.millrace.log.history.TruncationReason;
import io.millrace.log.segment.CorruptRange;
import io.millrace.replication.limits.ReplicationQuotas;
import io.millrace.replication.limits.ReplicationSettings;
import io.millrace.replication.state.Reachability;
import io.millrace.replication.state.RoleChange;
import java.io.IOException;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// What a [Partition] asks of whoever hosts it. Called outside of the partition's guard, except
/// where said.
public interface ReplicaHost {

  ReplicationSettings settings();

  /// May be called under a guard.
  ReplicationQuotas quotas();

  /// [io.millrace.runtime.Clock#nanos]. May be called under a guard.
  long nanos();

  /// Whether the metadata has this incarnation of a broker as registered, not fenced and not
  /// shutting down. May be called under a guard.
  ///
  /// @param brokerEpoch -1 when the broker did not tell, [FollowerProgress#UNKNOWN_EPOCH] when it
  ///   never fetched
  boolean mayJoinIsr(int brokerId, long brokerEpoch);

  /// Whether the metadata places that broker's replica in a log directory that has failed or is
  /// missing. May be called under a guard.
  boolean isDirectoryOffline(TopicIdPartition partition, int brokerId);

  /// Whether this broker still hears of the metadata log, so that it would soon know if it led no
  /// more. May be called under a guard.
  boolean hearsOfMetadata();

  /// Whether metadata has also been arriving for a while. The first update after a pause may have
  /// waited in a socket buffer since before an election. May be called under a guard.
  default boolean hasCurrentMetadata() {
    return hearsOfMetadata();
  }

  /// Whether this broker cannot have been replaced without knowing it. May be called under a guard.
  default boolean holdsLease() {
    return true;
  }

  /// Whether an in-sync follower may lead by now, without the lease. May be called under a guard.
  default boolean mayHaveTakenOver(int follower, long lagNanos) {
    return true;
  }

  /// Whether a peer has reported a leader in a later epoch. May be called under a guard.
  default boolean isReplaced(TopicPartition partition, int leaderEpoch) {
    return false;
  }

  /// Whether the metadata has this broker in controlled shutdown. May be called under a guard.
  default boolean isShuttingDown() {
    return false;
  }

  /// A broker's region, or null. May be called under a guard.
  default @Nullable String regionOf(int brokerId) {
    return null;
  }

  /// A broker's `broker.rack`, or null. May be called under a guard.
  default @Nullable String rackOf(int brokerId) {
    return regionOf(brokerId);
  }

  /// May be called under a guard.
  default Reachability reachability(int brokerId) {
    return Reachability.REACHABLE;
  }

  /// The replica's role is another one now. The host writes that into the node's log.
  void onRoleChange(RoleChange change);

  /// The partition's leader has something to tell the controller.
  void onProposal(Partition partition);

  /// Runs a task on a worker. Called under a guard, and only after a disk call has hung.
  default void afterStep(Runnable task) {
    throw new UnsupportedOperationException("this host has no monitored disk");
  }

  /// A leader has changed, and needs periodic calls of [RoleTransitions#onTick].
  default void requestTick(Partition partition) {}

  /// An acknowledgement waits for a sync, or `flush.messages` is reached.
  void requestFlush(Partition partition);

  /// The log start was raised: it shall be written down soon. [Deletions#onLogStartStored] tells.
  void storeLogStart(Partition partition);

  /// The partition's log directory failed under it.
  void onDiskFailure(Partition partition, IOException cause);

  /// Somebody could not use what the partition's log has at `offset`.
  void suspect(Partition partition, long offset);

  /// The partition leads with damage that its start has found, and takes no appends before that is
  /// repaired.
  void repair(Partition partition, CorruptRange range);

  /// The partition's [LogComparison] is to be polled. Called under a guard.
  default void compareLogs(Partition partition) {}

  /// Durably copies the log from `offset` on, before committed records are truncated. Blocks.
  ///
  /// @return null if the log is not usable now
  default @Nullable Saved saveTail(Partition partition, long offset, TruncationReason reason)
      throws IOException {
    return Saved.TRASH_DISABLED;
  }

  /// See [io.millrace.directories.DirectoryTrash#uncleanEpoch].
  default int uncleanEpoch(TopicIdPartition partition) {
    return -1;
  }

  /// Runs a step that rewrites the partition's files, while nobody else syncs or renames them.
  /// Blocks; does nothing when the log has left this broker. Called on a worker.
  void maintain(Partition partition, LogDirectories.DiskStep step) throws IOException;
}
