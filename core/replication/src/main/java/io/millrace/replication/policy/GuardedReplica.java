package io.millrace.replication.policy;

import io.millrace.log.LogView;
import io.millrace.log.Tierable;
import io.millrace.log.append.AppendOutcome;
import io.millrace.log.hosted.LogOwner;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicIdPartition;
import org.jspecify.annotations.Nullable;

/// A replica as a feature sees it while the guard is held: in a rule of the policy, or within
/// `Partition.inspect` or `Partition.update`. It must not be kept. The methods from
/// [#appendUnchanged] on need a step, so `inspect` must not call them.
public interface GuardedReplica {

  /// A leader that has truncated its own log leads no more in that leader epoch.
  ///
  /// @param invalidFrom where the log diverged, if all remote segments are invalid; otherwise -1
  record Resignation(int leaderEpoch, long invalidFrom) {}

  /// The role of a leader that copies an upstream log.
  interface Mirror {
    /// Appends upstream batches unchanged. Needs a step. Returns false if the log refuses them.
    boolean append(ByteBuffer bytes, int position, int length);

    /// Whether all in-sync followers have fetched from the log end.
    boolean followersAreAtEnd();
  }

  TopicIdPartition id();

  /// The replica's `Partition`.
  LogOwner owner();

  LogView log();

  /// The only changes of the log that remote storage may make.
  Tierable tierable();

  PartitionPolicy policy();

  /// A feature's mutable state for this replica, which outlives changes of the policy.
  <T> T attachment(Class<T> type, Supplier<T> initial);

  long nanos();

  int leaderEpoch();

  long highWatermark();

  long lastStableOffset();

  /// Whether the log may be used: it is not offline, deleted, being rewritten or in a disk call.
  boolean isUsable();

  boolean isDeleted();

  boolean isInSync();

  boolean isLeader();

  /// The log end at which this leader's epoch began; -1 if it does not lead, or its disk hangs.
  long leaderEpochStart();

  /// Null unless this replica leads a mirror in that epoch, and its usable log has that end.
  @Nullable Mirror mirrorAt(int leaderEpoch, long logEndOffset);

  /// The leader epoch in which this replica is elected and waits for [RemoteRules], or -1.
  int delayedEpoch();

  /// Null once the replica has led or followed in a later epoch.
  @Nullable Resignation resignation();

  /// Whether compaction may have removed records, possibly under an earlier `cleanup.policy`.
  boolean mayBeCompacted();

  /// Makes the producer's later batches wait until it has retried this one.
  void awaitRetry(ByteBuffer bytes, int position, int length);

  /// Whether this is the retry of the earliest batch that was passed here for its producer.
  boolean isFirstRetry(ByteBuffer bytes, int position, int length);

  /// Appends batches that have their offsets and leader epochs already.
  AppendOutcome appendUnchanged(ByteBuffer bytes, int position, int length);

  /// [HistoryRules#compactionLimit] has changed.
  void updateCompactionLimit();

  /// Waiting fetches read again after this step.
  void wakeReaders();

  /// Has the log's corrupt ranges repaired after this step.
  void repairCorruption();

  /// Takes the log directory offline after this step.
  void failDisk(IOException cause);
}
