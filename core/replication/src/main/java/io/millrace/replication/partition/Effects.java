package io.millrace.replication.partition;

import io.millrace.log.segment.CorruptRange;
import io.millrace.replication.state.IsrProposal;
import io.millrace.replication.state.LeaderState;
import io.millrace.replication.state.RoleChange;
import io.millrace.replication.waiting.AckList;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What follows a step under a partition's guard. The step fills it while it holds the guard, and
/// [#run] does it afterwards: always all of it, in the same order.
///
/// No step has to think of readers and of the controller: [#end] sees by itself that the replica
/// has made progress, or that its leader proposes another ISR.
///
/// A replica uses the effects of a former step again, so that the hot path allocates none.
final class Effects {

  private static final long NONE = -1;

  private final Guard guard;
  private final Replica replica;
  private final AckList completedAcks = new AckList();
  private long progressBefore;
  private @Nullable IsrProposal proposedBefore;
  private boolean wakesReaders;
  private boolean skipsTick;

  /// Whether the step's only progress is an append above the high watermark.
  private boolean uncommitted;

  /// Of the streams of frames that have something to send.
  private final ArrayList<Runnable> wakeups = new ArrayList<>(0);

  /// Whether the step asked for anything below. Most appends do not.
  private boolean asked;

  private @Nullable RoleChange roleChange;
  private boolean flushes;
  private boolean proposes;
  private boolean requestsTick;
  private boolean storesLogStart;
  private long suspected = NONE;
  private List<CorruptRange> corrupt = List.of();
  private @Nullable IOException diskFailure;
  private @Nullable LeaderState metadata;

  Effects(Guard guard, Replica replica) {
    this.guard = guard;
    this.replica = replica;
  }

  /// [Guard#begin] calls this. Under the guard, as all that follows but [#run].
  void begin() {
    progressBefore = replica.progress();
    uncommitted = false;
    skipsTick = false;
    proposedBefore = replica.proposal();
  }

  private void clear() {
    asked = false;
    roleChange = null;
    flushes = false;
    proposes = false;
    requestsTick = false;
    storesLogStart = false;
    suspected = NONE;
    corrupt = List.of();
    diskFailure = null;
    metadata = null;
  }

  /// The step is over.
  void end() {
    replica.leaderFrames().onStepEnd();
    replica.followerFrames().onStepEnd();
    replica.logStart().signalIfMoved();
    long progress = replica.progress();
    wakesReaders = progress != progressBefore;
    uncommitted &= progress == progressBefore + 1;
    IsrProposal proposal = replica.proposal();
    // Once: whoever carries proposals repeats them until the controller has answered.
    if (proposal != null && proposal != proposedBefore) {
      repeatProposal();
    }
    proposedBefore = null;
    if (!skipsTick && guard.startTicking()) {
      asked = true;
      requestsTick = true;
    }
    if (diskFailure == null) {
      ReplicaInvariants.afterStep(replica);
    }
  }

  /// The leader has appended. Consumers are woken only if the step makes further progress.
  void onAppend() {
    replica.markProgress();
    uncommitted = true;
  }

  void wake(Runnable wakeup) {
    wakeups.add(wakeup);
  }

  /// The replica has another role now.
  void changeRole(RoleChange change) {
    asked = true;
    roleChange = change;
  }

  /// The acknowledgements that have left the partition's queue in this step.
  AckList completedAcks() {
    return completedAcks;
  }

  /// The log is to be synced soon.
  void flush() {
    asked = true;
    flushes = true;
  }

  /// The controller is to hear the leader's proposal again.
  void repeatProposal() {
    asked = true;
    proposes = true;
  }

  /// The log start is to be written down.
  void storeLogStart() {
    asked = true;
    storesLogStart = true;
  }

  /// The log is to be checked at this offset.
  void suspect(long offset) {
    asked = true;
    suspected = offset;
  }

  /// These ranges are to be repaired.
  void repair(List<CorruptRange> ranges) {
    if (ranges.isEmpty()) {
      return;
    }
    asked = true;
    corrupt = ranges;
  }

  /// The log directory has failed.
  void failDisk(IOException cause) {
    asked = true;
    diskFailure = cause;
  }

  /// This metadata, if any, is to be applied in a step of its own.
  void apply(@Nullable LeaderState state) {
    asked = true;
    metadata = state;
  }

  /// The step gives an idle leader no reason to check its followers.
  void skipTick() {
    skipsTick = true;
  }

  /// Whether the step went without a failure of the disk, so far.
  boolean isDiskSound() {
    return diskFailure == null;
  }

  /// Does what the step asked for. Without the guard.
  void run() {
    if (roleChange != null) {
      replica.host().onRoleChange(roleChange);
    }
    for (int i = 0; i < wakeups.size(); i++) {
      wakeups.get(i).run();
    }
    wakeups.clear();
    if (wakesReaders) {
      replica.watchers().signal(uncommitted);
    }
    completedAcks.complete();
    if (asked) {
      runAsked(replica.partition(), replica.host());
      clear();
    }
    guard.reuse(this);
  }

  private void runAsked(Partition partition, ReplicaHost host) {
    if (flushes) {
      host.requestFlush(partition);
    }
    if (proposes) {
      host.onProposal(partition);
    }
    if (requestsTick) {
      host.requestTick(partition);
    }
    if (storesLogStart) {
      host.storeLogStart(partition);
    }
    if (suspected != NONE) {
      host.suspect(partition, suspected);
    }
    for (int i = 0; i < corrupt.size(); i++) {
      host.repair(partition, corrupt.get(i));
    }
    IOException cause = diskFailure;
    if (cause != null) {
      host.onDiskFailure(partition, cause);
    }
    if (metadata != null) {
      partition.transitions().apply(metadata);
    }
  }
}
