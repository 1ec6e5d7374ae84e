package io.millrace.metadata.raft;

import io.millrace.metadata.identity.CommitPoint;
import io.millrace.metadata.identity.NodeHistory;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// Compares the metadata log with the commits that this node or its peers have recorded.
public final class RaftCommits {

  private final RaftPump pump;
  private final CommittedHistory committed;
  private final NodeHistory history;

  RaftCommits(RaftPump pump, CommittedHistory committed, NodeHistory history) {
    this.pump = pump;
    this.committed = committed;
    this.history = history;
  }

  /// The latest commit; [CommitPoint#NONE] until an empty or restored log has caught up. Any
  /// thread.
  public CommitPoint commitPoint() {
    return committed.isBehind() ? CommitPoint.NONE : committed.latest();
  }

  /// Reports whether the log has no such batch, and the [#commitPoint] at that time. Any thread.
  public void checkForCommit(CommitPoint point, BiConsumer<Boolean, CommitPoint> onResult) {
    pump.ifRunning(() -> onResult.accept(committed.lacks(point), commitPoint()));
  }

  /// Whether this process has never followed a leader. Loop `raft`.
  public boolean isColdStart() {
    return !committed.hasFollowed();
  }

  /// Whether the log lacks a commit of the [#history]. Loop `raft`.
  public boolean hasLostCommits() {
    return history.commits().stream().anyMatch(committed::lacks);
  }

  /// Reports [#hasLostCommits] on the raft loop. Any thread.
  public void checkForLostCommits(Consumer<Boolean> onResult) {
    pump.ifRunning(() -> onResult.accept(hasLostCommits()));
  }
}
