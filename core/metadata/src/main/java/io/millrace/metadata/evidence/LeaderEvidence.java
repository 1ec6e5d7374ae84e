package io.millrace.metadata.evidence;

import io.millrace.metadata.controller.ControllerLocator;
import io.millrace.metadata.evidence.ProcessWatch.Target;
import io.millrace.metadata.image.ImageListener;
import io.millrace.metadata.raft.RaftHost;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.World;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.Node;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.loader.LoaderManifest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Has a dead leader of the quorum replaced at once: a voter that follows watches the leader's
/// controller listener; when its connection ends and the next is refused, the own raft client is
/// told that the leader has resigned (EndQuorumEpoch), as it would have told itself.
///
/// The other voters do the same. All name the same successors in the same order, so that the first
/// begins an election at once and the others help it ([io.millrace.metadata.raft.RaftHost]).
///
/// A refusal counts only where this watch was connected before: a listener that can never be
/// reached says nothing, and a leader that is elected again is not deposed again for it. The client
/// is told once an epoch: each telling would put off those whose turn comes later.
///
/// The state belongs to one connection loop; images come on the `metadata` loop.
public final class LeaderEvidence implements ImageListener {

  private static final Logger LOG = LoggerFactory.getLogger(LeaderEvidence.class);

  private final EventLoop loop;
  private final int nodeId;
  private final RaftHost raft;
  private final ControllerLocator locator;
  private final ProcessWatch watch;
  private List<Integer> controllers = List.of();

  /// @param loop a connection loop
  public LeaderEvidence(
      World world, EventLoop loop, int nodeId, RaftHost raft, ControllerLocator locator) {
    this.loop = loop;
    this.nodeId = nodeId;
    this.raft = raft;
    this.locator = locator;
    this.watch = new ProcessWatch(world, loop, this::onRefused);
  }

  @Override
  public void onImage(MetadataDelta delta, MetadataImage image, LoaderManifest manifest) {
    if (delta.clusterDelta() != null) {
      List<Integer> registered = image.cluster().controllers().keySet().stream().sorted().toList();
      loop.execute(() -> {
        controllers = registered;
        raft.keepReady(controllersExcept(nodeId));
      });
    }
  }

  @Override
  public void onLeaderChange(int leaderId, int epoch) {
    loop.execute(() -> {
      raft.keepReady(controllersExcept(nodeId));
      watch.watchOnly(
          leaderId >= 0 && leaderId != nodeId && locator.locate(leaderId) instanceof Node leader
              ? List.of(new Target(leaderId, epoch, leader.host(), leader.port()))
              : List.of());
    });
  }

  private List<Node> controllersExcept(int id) {
    return controllers.stream()
        .filter(it -> it != id)
        .map(locator::locate)
        .filter(Objects::nonNull)
        .toList();
  }

  private void onRefused(Target leader, boolean wasHeld) {
    if (!wasHeld) {
      return;
    }
    watch.watchOnly(List.of());
    List<Integer> successors = controllersExcept(leader.nodeId()).stream().map(Node::id).toList();
    LOG.info(
        "Leader {} of epoch {} is dead: its listener refuses connections; {} may succeed it",
        leader.nodeId(),
        leader.epoch(),
        successors);
    raft.leaderHasDied(leader.nodeId(), (int) leader.epoch(), successors);
  }

  /// Watches nobody any more. Any thread.
  public void stop() {
    loop.execute(watch::close);
  }
}
