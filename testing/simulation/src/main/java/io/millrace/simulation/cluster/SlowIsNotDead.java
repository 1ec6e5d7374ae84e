package io.millrace.simulation.cluster;

import io.millrace.server.NodeAssembly;
import io.millrace.simulation.audit.InvariantBroken;
import java.util.ArrayDeque;
import java.util.List;
import org.apache.kafka.image.MetadataImage;

/// A slow link or a starved process costs speed and nothing else: every broker that serves keeps
/// its session and follows the metadata, and nobody is elected while no controller has ended.
///
/// Judged in runs where nothing worse happens than that nodes end and come back. A new controller
/// may fence a broker for a moment: it cannot tell a link that has just become slow from a lost
/// machine.
public final class SlowIsNotDead {

  private static final long SECOND = 1_000_000_000L;

  /// By then a node has whatever was committed.
  private static final long FOLLOWING_NANOS = 10 * SECOND;

  /// An election over slow links, and what comes of it.
  private static final long ELECTING_NANOS = 30 * SECOND;

  private record Known(long atNanos, long offset) {}

  /// The newest offset that any node knew, by time.
  private final ArrayDeque<Known> newest = new ArrayDeque<>();

  private long blowNanos;
  private int epoch;
  private long electedNanos;

  /// Looks between two steps.
  ///
  /// @param now virtual time
  public void look(List<SimulatedNode> nodes, long now) {
    if (!nodes.stream().allMatch(SimulatedNode::isReady)) {
      blowNanos = now;
    }
    MetadataImage image = ReplicaStates.newest(nodes);
    if (image == null) {
      return;
    }
    noElection(ReplicaStates.quorumEpoch(nodes), now);
    newest.add(new Known(now, image.offset()));
    Known due = newest.getFirst();
    while (now - newest.getFirst().atNanos() >= FOLLOWING_NANOS) {
      due = newest.removeFirst();
    }
    newest.addFirst(due);
    List<Integer> fenced = ReplicaStates.fenced(nodes);
    for (SimulatedNode node : nodes) {
      if (node.hasServedSince(now - FOLLOWING_NANOS)) {
        if (fenced.contains(node.id()) && now - electedNanos > FOLLOWING_NANOS) {
          throw broken(node.name() + " is fenced, and it lives");
        }
        follows(node, due.offset());
      }
    }
  }

  private void noElection(int now, long nanos) {
    if (epoch > 0 && now > epoch && nanos - blowNanos > ELECTING_NANOS) {
      throw broken("an election that nobody needed: epoch " + now + " after " + epoch);
    }
    if (epoch > 0 && now > epoch) {
      electedNanos = nanos;
    }
    epoch = now;
  }

  private static void follows(SimulatedNode node, long due) {
    NodeAssembly assembly = node.assembly();
    MetadataImage image = assembly == null ? null : assembly.image();
    if (image == null || image.offset() < due) {
      throw broken(
          String.format(
              "%s knows the metadata up to %d, where %d was known %d s ago",
              node.name(), image == null ? -1 : image.offset(), due, FOLLOWING_NANOS / SECOND));
    }
  }

  private static InvariantBroken broken(String what) {
    return new InvariantBroken(SlowIsNotDead.class, what);
  }
}
