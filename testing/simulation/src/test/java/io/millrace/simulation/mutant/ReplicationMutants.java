package io.millrace.simulation.mutant;

import static io.millrace.simulation.mutant.Edit.in;
import static io.millrace.simulation.mutant.Mutant.ANY;
import static io.millrace.simulation.mutant.Mutant.QUIET;

import java.util.List;
import java.util.Set;

/// Bugs of leaders and followers: acknowledgement, high watermark, in-sync replicas, truncation.
final class ReplicationMutants {

  private static final String DELETING =
      "nodes=3 durability=page-cache seconds=20 workloads=idempotent,reader,delete-records"
          + " faults=kill,cut,blackout";

  /// Disables the replica's own assertion, so that the simulator's checks must find the bug.
  static final Edit UNCHECKED_COMMIT =
      in("replication.partition.ReplicaInvariants", "beforeCommit").isEmpty();

  private ReplicationMutants() {}

  static List<Mutant> all() {
    return List.of(
        Mutant.of(
                "acknowledges acks=all before replication",
                ANY + "kill,cut,pause",
                in("replication.partition.Appends", "offsetToAwait").returns(-1L))
            .caught(1, Mutant.LOST),
        Mutant.of(
                "commits without the followers",
                ANY + "kill,cut,pause",
                in("replication.partition.LeaderReplica", "advance").takes("inMaximalIsr", false),
                in("replication.partition.LeaderReplica", "advance").takes("isAboutToJoin", false),
                UNCHECKED_COMMIT)
            .caught(1, Mutant.LOST),
        Mutant.of(
                "commits a few offsets too many",
                ANY + "kill,cut,pause",
                in("replication.partition.LeaderReplica", "advance")
                    .isOff("FollowerProgress.logEndOffset", 10),
                UNCHECKED_COMMIT)
            .caught(1, Mutant.LOST),
        Mutant.of(
                "serves consumers beyond the high watermark",
                ANY + "kill,cut,pause",
                in("replication.partition.Reads", "limit").returns(Long.MAX_VALUE))
            .caught(1, Mutant.LOST),
        Mutant.of(
                "does not tell a follower that it diverges",
                ANY + "kill,cut,pause",
                in("replication.partition.Reads", "compareEpochs").doesNotStore("diverging"))
            .caught(1, Mutant.APART),
        Mutant.of(
                "does not cut a diverging follower",
                ANY + "kill,cut,pause",
                in("replication.partition.LogRewrites", "cutAt").isEmpty())
            .caught(1, Mutant.APART),
        Mutant.of(
                "acknowledges what waits when it is deposed",
                ANY + "kill,cut,pause",
                in("replication.partition.RoleTransitions", "takeOver")
                    .says("NONE", "NOT_LEADER_OR_FOLLOWER"))
            .caught(6, Mutant.LOST),
        Mutant.of(
                "takes what it sends for received",
                // What is acknowledged too early is lost only with the leader, and before the
                // follower asks again: slow links and pauses make that longer than a moment.
                ANY + "kill,delay,pause",
                in("replication.partition.FollowerProgress", "onFetch").confuses(1, 7),
                FrameMutants.UNCHECKED_PROGRESS)
            .caught(4, Mutant.LOST),
        Mutant.of(
                "answers a wrong base offset",
                QUIET,
                in("replication.partition.Appends", "onAppended").isOff("Appended.firstOffset", 1))
            .caught(1, Mutant.LOST),
        Mutant.of(
                "a fetch session keeps the old position",
                QUIET,
                in("replication.session.PartitionData", "copyFrom").doesNotStore("fetchOffset"))
            .caught(1, Mutant.STUCK),
        Mutant.of(
                "forgets min.insync.replicas",
                "nodes=5 durability=page-cache seconds=20 " + Mutant.PLAIN + " faults=kill,pause",
                in("replication.partition.Replica", "underMinInSync").returns(false),
                UNCHECKED_COMMIT)
            .caught(1, Mutant.UNSAFE),
        Mutant.of(
                "a follower believes any high watermark",
                "nodes=3 durability=page-cache seconds=6 " + Mutant.PLAIN + " faults=none",
                in("replication.partition.FollowerReplica", "follow").takes("min", Long.MAX_VALUE))
            .caught(1, Mutant.UNSAFE),
        Mutant.of(
                "a follower joins while it lags",
                // It has caught up in a moment, unless its link is slow.
                ANY + "kill,delay",
                in("replication.partition.LeaderReplica", "maybeExpand")
                    .takes("FollowerProgress.logEndOffset", Long.MAX_VALUE))
            .caught(17, Mutant.UNCLEAN),
        Mutant.of(
                "skips the epoch check",
                ANY + "kill,cut,pause",
                in("replication.partition.Replica", "checkEpoch").assumes(1, -1))
            .caught(1, Set.of("OtherEpochsRefused")),
        Mutant.of(
                "does not answer a produce that nobody replicates",
                ANY + "kill,cut,pause",
                in("server.api.data.PendingProduce", "onTimeout").isEmpty())
            .caught(3, Mutant.SILENT),
        Mutant.of(
                "does not answer a fetch that finds nothing",
                "durability=page-cache " + ANY + "kill,cut,pause",
                in("server.api.data.DelayedFetch", "onExpiration").isEmpty())
            .caught(2, Mutant.SILENT),
        Mutant.of(
                "acknowledges a deletion before the followers",
                DELETING,
                in("replication.partition.LeaderReplica", "lowWatermark")
                    .takes("inMaximalIsr", false),
                in("replication.partition.LeaderReplica", "lowWatermark")
                    .takes("mayJoinIsr", false))
            .caught(3, Mutant.DELETED),
        Mutant.of(
                "a deletion is not written down",
                DELETING,
                in("replication.partition.LogStart", "durable").takes("min", Long.MAX_VALUE),
                in("replication.partition.LogStart", "isDurable").returns(true))
            .caught(1, Mutant.DELETED),
        Mutant.of(
                "an answered deletion goes on watching",
                // Who watches goes with the process: nobody is killed, and it takes a while.
                "nodes=3 durability=page-cache seconds=60 workloads=idempotent,reader,delete-records"
                    + " faults=none",
                in("server.api.data.RecordDeletion", "onProgress").doesNotCall("Partition.unwatch"))
            .caught(1, Mutant.LEAKED));
  }
}
