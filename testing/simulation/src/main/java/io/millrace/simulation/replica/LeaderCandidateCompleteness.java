package io.millrace.simulation.replica;

import io.millrace.log.shutdown.Freshness;
import io.millrace.replication.partition.Partition;
import io.millrace.server.NodeAssembly;
import io.millrace.simulation.audit.InvariantBroken;
import io.millrace.simulation.client.hostile.HostileClient;
import io.millrace.simulation.cluster.SimulatedNode;
import java.util.List;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.metadata.Replicas;
import org.jspecify.annotations.Nullable;

/// `LeaderCandidateCompletenessProperty`: the high watermark never passes the log end of a replica
/// that is in sync or, by KIP-966, eligible to lead. So whoever the controller elects has all that
/// is committed, and a replica that joins them too early is seen without anybody dying at that
/// moment.
///
/// Who is a candidate is what the newest image says; a broker that is not ready yet may not have
/// read there that it is no more. A replica with restored or missing files cannot know either;
/// [LeaderCompleteness] still applies to it.
final class LeaderCandidateCompleteness {

  private LeaderCandidateCompleteness() {}

  static void check(
      List<SimulatedNode> nodes, SimulatedNode leader, Partition led, MetadataImage image) {
    if (led.topicPartition().topic().equals(HostileClient.TOPIC)) {
      // That client has every right. It may fetch in a follower's name, and is believed.
      return;
    }
    PartitionRegistration state =
        image.topics().getPartition(led.id().topicId(), led.id().partition());
    if (state == null || state.leader != leader.id() || state.leaderEpoch != led.leaderEpoch()) {
      return;
    }
    for (SimulatedNode node : nodes) {
      Partition replica = node == leader ? null : replica(node, led);
      if (replica != null
          && !node.isDamaged(replica.hosted().log().dir())
          && replica.leaderEpoch() == state.leaderEpoch
          && isCandidate(node.id(), state)
          && replica.logEndOffset() < led.highWatermark()
          && !hasRestoredEligibility(node, replica)
          && !wouldContinueAfterStore(replica, led)) {
        throw new InvariantBroken(
                LeaderCandidateCompleteness.class,
                String.format(
                    "%s may come to lead and ends at %d, the high watermark of %s at %s is %d: %s",
                    node.name(),
                    replica.logEndOffset(),
                    led.topicPartition(),
                    leader.name(),
                    led.highWatermark(),
                    state))
            .at(led.topicPartition(), replica.logEndOffset());
      }
    }
  }

  /// Restored metadata names the candidates at the time of its backup. A replica that has marked
  /// its log as stale compares it with the others before it leads, which [LeaderCompleteness]
  /// checks.
  private static boolean hasRestoredEligibility(SimulatedNode node, Partition replica) {
    return node.rollbacks() > 0 && replica.hosted().log().freshness() == Freshness.STALE;
  }

  /// An empty replica that is elected continues after the remote segments, as this leader has.
  private static boolean wouldContinueAfterStore(Partition replica, Partition led) {
    return replica.hosted().log().tierable().mayNeedPrefix()
        && led.remoteLog() != null
        && led.highWatermark() <= led.hosted().log().localStartOffset();
  }

  private static boolean isCandidate(int broker, PartitionRegistration state) {
    return Replicas.contains(state.isr, broker) || Replicas.contains(state.elr, broker);
  }

  private static @Nullable Partition replica(SimulatedNode node, Partition led) {
    NodeAssembly assembly = node.assembly();
    return assembly == null || !node.isReady()
        ? null
        : assembly.hosted().partition(led.topicPartition());
  }
}
