package io.millrace.replication.partition;

import io.millrace.log.LogView;
import io.millrace.log.Tierable;
import io.millrace.log.append.AppendOutcome;
import io.millrace.log.hosted.LogOwner;
import io.millrace.replication.policy.GuardedReplica;
import io.millrace.replication.policy.PartitionPolicy;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicIdPartition;
import org.jspecify.annotations.Nullable;

/// The only access that features have to a [Replica].
final class GuardedView implements GuardedReplica {

  private static final Object[] NO_ATTACHMENTS = {};

  private final Guard guard;
  private final Replica replica;
  private Object[] attachments = NO_ATTACHMENTS;

  GuardedView(Replica replica) {
    this.guard = replica.guard();
    this.replica = replica;
  }

  @Override
  public TopicIdPartition id() {
    return replica.id();
  }

  @Override
  public LogOwner owner() {
    return replica.partition();
  }

  @Override
  public LogView log() {
    return replica.log();
  }

  @Override
  public Tierable tierable() {
    return replica.log().tierable();
  }

  @Override
  public PartitionPolicy policy() {
    return replica.policy();
  }

  @Override
  public <T> T attachment(Class<T> type, Supplier<T> initial) {
    for (Object attachment : attachments) {
      if (type.isInstance(attachment)) {
        return type.cast(attachment);
      }
    }
    T created = initial.get();
    attachments = Arrays.copyOf(attachments, attachments.length + 1);
    attachments[attachments.length - 1] = created;
    return created;
  }

  @Override
  public long nanos() {
    return replica.host().nanos();
  }

  @Override
  public int leaderEpoch() {
    return replica.state().leaderEpoch();
  }

  @Override
  public long highWatermark() {
    return replica.highWatermark();
  }

  @Override
  public long lastStableOffset() {
    return replica.stableOffset();
  }

  @Override
  public boolean isUsable() {
    return replica.isUsable();
  }

  @Override
  public boolean isDeleted() {
    return replica.lifecycle() == Lifecycle.DELETED;
  }

  @Override
  public boolean isInSync() {
    return replica.state().isInSync(replica.brokerId());
  }

  @Override
  public boolean isLeader() {
    return replica.isLeading();
  }

  @Override
  public long leaderEpochStart() {
    return replica.leader() instanceof LeaderReplica leader ? leader.epochStart() : -1;
  }

  @Override
  public @Nullable Mirror mirrorAt(int leaderEpoch, long logEndOffset) {
    return replica.isUsable()
            && replica.leader() instanceof MirrorLeader leader
            && leader.leaderEpoch() == leaderEpoch
            && replica.log().logEndOffset() == logEndOffset
        ? leader
        : null;
  }

  @Override
  public int delayedEpoch() {
    boolean elected =
        replica.state().leader() == replica.brokerId()
            && !replica.isStopped()
            && !replica.roles().hasResigned()
            && !replica.comparison().isWaiting();
    return elected && replica.isUsable() && !replica.isLeading() ? leaderEpoch() : -1;
  }

  @Override
  public @Nullable Resignation resignation() {
    return replica.roles().resignation();
  }

  @Override
  public boolean mayBeCompacted() {
    return replica.mayBeCompacted();
  }

  @Override
  public void awaitRetry(ByteBuffer bytes, int position, int length) {
    if (replica.leader() instanceof LeaderReplica leader) {
      leader.refusedProducers().add(bytes, position, length, nanos());
    }
  }

  @Override
  public boolean isFirstRetry(ByteBuffer bytes, int position, int length) {
    return replica.leader() instanceof LeaderReplica leader
        && leader.unknownProducers().repeats(bytes, position, length, nanos());
  }

  @Override
  public AppendOutcome appendUnchanged(ByteBuffer bytes, int position, int length) {
    AppendOutcome outcome = replica.log().appendAsFollower(bytes, position, length, leaderEpoch());
    if (outcome instanceof AppendOutcome.Appended appended) {
      replica.onLeaderAppend(appended);
    } else if (outcome instanceof AppendOutcome.Failed failed) {
      failDisk(failed.cause());
    }
    return outcome;
  }

  @Override
  public void updateCompactionLimit() {
    replica.log().compactable().limitTo(replica.history().compactionLimit(this));
  }

  @Override
  public void wakeReaders() {
    replica.markProgress();
  }

  @Override
  public void repairCorruption() {
    guard.effects().repair(replica.log().corruption());
  }

  @Override
  public void failDisk(IOException cause) {
    guard.effects().failDisk(cause);
  }
}
