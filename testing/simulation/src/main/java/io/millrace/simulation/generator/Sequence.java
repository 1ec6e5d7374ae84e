package io.millrace.simulation.generator;

import io.millrace.simulation.program.Options;
import io.millrace.simulation.program.Program;
import java.util.List;
import java.util.stream.Stream;

/// Steps that reach a rare state only in this order, and on these nodes.
///
/// A line has the range of milliseconds since the previous step, the action, and its arguments. `|`
/// separates choices. `A`, `B` and `C` are different nodes, and `P` is a partition. A step runs in
/// the first cluster, or in the one that `at` names.
enum Sequence {
  /// A nearly full disk evicts items from the trash.
  EVICTION(
      3,
      "",
      """
      0-1000 delete-records topic=events partition=P offset=-1
      0-1500 delete-topics topic=events
      -2000-500 low-space node=A for=1.5|3
      """),
  /// A broker crashes while it stages a restore.
  INTERRUPTED_RESTORE(
      2,
      "replicas",
      """
      0-0 delete-topics topic=events
      500-1000 slow-disk node=A for=1
      0-0 trash/restore topic=events
      20-60 kill node=A
      """),
  /// A backup of one node brings back an entry that has left the trash.
  OUTDATED_TRASH(
      1,
      "tiering",
      """
      0-0 delete-records topic=events partition=P offset=-1
      500-1500 restore-directory|restore-node node=A for=2|4
      500-1000 trash/purge|trash/restore topic=events
      """),
  /// A partition loses records twice, on different brokers.
  TRIMS_AROUND_A_MOVE(
      2,
      "",
      """
      -2000-0 alter-partition-reassignments topic=events partition=P replicas=A
      500-1000 delete-records topic=events partition=P offset=10|-1
      300-1000 alter-partition-reassignments topic=events partition=P replicas=B,C|B
      2000-3000 delete-records topic=events partition=P offset=-1
      """),
  /// A new replica copies a log that was compacted by mistake, and then loses records too.
  COMPACTION_BEFORE_A_MOVE(
      1,
      "",
      """
      -2000-0 alter-partition-reassignments topic=events partition=P replicas=A|A,C
      500-1000 incremental-alter-configs topic=events set=cleanup.policy=compact
      2000-3000 incremental-alter-configs topic=events set=cleanup.policy=delete
      300-1000 alter-partition-reassignments topic=events partition=P replicas=B,C|B
      2000-3000 delete-records topic=events partition=P offset=1|-1
      """),
  /// The same in a compacted topic, whose new replica cannot tell those gaps from routine ones.
  SHORTER_LAG_BEFORE_A_MOVE(
      1,
      "compaction",
      """
      -2000-0 alter-partition-reassignments topic=events partition=P replicas=A|A,C
      500-1000 incremental-alter-configs topic=events set=min.compaction.lag.ms=0
      2000-3000 incremental-alter-configs topic=events set=min.compaction.lag.ms=%s
      300-1000 alter-partition-reassignments topic=events partition=P replicas=B,C|B
      2000-3000 delete-records topic=events partition=P offset=1|1|-1
      """
          .formatted(Program.SharedTopic.ENDLESS_LAG_MS)),
  /// A failover undoes a trim, and the former primary then takes over again.
  TRIM_BEFORE_A_FAILOVER(
      0.5,
      "pair",
      """
      0-0 wan-cut for=2.5
      600-900 delete-records topic=events partition=P offset=1|3|-1
      300-800 links/failover at=west link=east-west
      6000-7000 links/reverse link=east-west
      """),
  /// The same with a compaction, which may be turned off again. Writes are refused, because a
  /// diverged tail causes a new copy.
  COMPACTION_BEFORE_A_FAILOVER(
      0.5,
      "pair",
      """
      0-0 incremental-alter-configs topic=events set=max.message.bytes=0
      300-600 wan-cut for=4
      600-900 incremental-alter-configs topic=events set=cleanup.policy=compact
      1500-1800 incremental-alter-configs topic=events set=cleanup.policy=delete|max.message.bytes=0
      500-700 links/failover at=west link=east-west
      6000-7000 links/reverse link=east-west
      """),
  /// A new replica does not fit.
  COPY_WITHOUT_SPACE(
      1,
      "",
      """
      0-0 alter-partition-reassignments topic=events partition=P replicas=A,B
      0-200 low-space node=C for=3
      1200-1500 alter-partition-reassignments topic=events partition=P replicas=A,B,C
      """),
  /// A leader crashes with uncommitted records, and its replica is moved away.
  MOVED_LEADER(
      1,
      "plain idempotent",
      """
      0-0 alter-partition-reassignments topic=events partition=P replicas=A,B,C
      5-30 elect-leaders topic=events partition=P type=preferred
      500-1000 cut node=A other=B for=1.2 detail=2
      700-1100 kill|power node=A for=3
      2000-2500 alter-partition-reassignments topic=events partition=P replicas=B,C
      """),
  /// Both replicas fail in turn, and the first one to fail is the first to return.
  LEADERLESS_PARTITION(
      2,
      "",
      """
      0-0 alter-partition-reassignments topic=events partition=P replicas=A,B
      500-1000 power|restart node=B for=1
      900-1000 kill node=A for=4
      2500-3500 elect-leaders topic=events partition=P type=unclean
      0-300 elect-leaders topic=events partition=P type=unclean
      """),
  /// A new replica crashes while its leader's request to add it to the ISR is delayed.
  DELAYED_ISR_CHANGE(
      2,
      "",
      """
      0-0 alter-partition-reassignments topic=events partition=P replicas=B,C
      500-600 pause node=A for=0.8
      0-0 alter-partition-reassignments topic=events partition=P replicas=B,C,A
      500-600 cut-one-way node=B other=C for=2
      450-550 kill node=A for=3
      """),
  /// A directory is lost during a move from it to another one.
  INTERRUPTED_MOVE(
      1,
      "",
      """
      0-0 alter-broker-configs set=replica.alter.log.dirs.io.max.bytes.per.second=1
      300-500 alter-replica-log-dirs topic=events partition=0 path=/data
      0-0 alter-replica-log-dirs topic=events partition=1 path=/data
      0-0 alter-replica-log-dirs topic=events partition=2 path=/data
      100-200 alter-replica-log-dirs topic=events partition=0 path=/data
      0-0 alter-replica-log-dirs topic=events partition=1 path=/data
      0-0 alter-replica-log-dirs topic=events partition=2 path=/data
      100-300 absent-directory node=A
      1000-2000 alter-broker-configs set=replica.alter.log.dirs.io.max.bytes.per.second=1000000
      """),
  /// The controller changes during a countdown. A reassignment makes the balancer survey the disks,
  /// and the repair's target then runs out of space.
  RECONSIDERED_REPAIR(
      0.5,
      "",
      """
      0-0 alter-partition-reassignments topic=events partition=P replicas=B,C
      500-1000 lost-broker node=A
      1200-1500 blackout for=0.1
      1500-1700 alter-partition-reassignments topic=events partition=P replicas=B,C,A
      0-0 alter-partition-reassignments topic=events partition=P replicas=B,C,A
      700-900 low-space node=B for=12
      0-0 low-space node=C for=12
      8500-9000 alter-partition-reassignments topic=events partition=P replicas=B,C
      """),
  /// All disks return to a backup, after remote compaction has read newer records.
  UNDONE_COMPACTION(
      3,
      "tiering compaction",
      """
      0-0 restore-cluster for=3|5
      5000-6000 backup/store
      """),
  /// The catalog of remote segments is lost, and its leader crashes.
  LOST_CATALOG_AND_LEADER(
      2,
      "",
      """
      0-0 delete-records topic=events partition=P offset=10|-1
      0-1500 lost-catalog
      -200-500 kill|blackout node=A
      """),
  /// A leader loses a segment between the remote ones and its other local ones.
  MISSING_HEAD(
      1,
      "tiering",
      """
      -3000-0 incremental-alter-configs topic=events set=segment.ms=500
      2500-3000 incremental-alter-configs topic=events set=local.retention.bytes=-2
      100-200 incremental-alter-configs topic=events set=remote.log.copy.disable=true
      1500-2000 missing-file node=A
      500-2000 incremental-alter-configs topic=events set=remote.log.copy.disable=false
      """),
  /// Tiering begins after local compaction. The leader changes while a copy lag holds back a part
  /// of the backlog.
  LATE_TIERING(
      2,
      "tiering compaction",
      """
      0-0 alter-partition-reassignments topic=events partition=P replicas=A,B,C
      0-0 incremental-alter-configs topic=events set=remote.copy.lag.ms=4000|remote.copy.lag.ms=0
      500-1000 elect-leaders topic=events partition=P type=preferred
      1500-3000 incremental-alter-configs topic=events set=remote.storage.enable=true
      500-1500 alter-partition-reassignments topic=events partition=P replicas=B,C,A
      100-300 elect-leaders topic=events partition=P type=preferred
      300-600 incremental-alter-configs topic=events set=remote.copy.lag.ms=0
      """),
  /// The remote segments are deleted, or some of them, and then uploaded again.
  TIERING_OFF_AND_ON(
      1,
      "tiering",
      """
      0-0 incremental-alter-configs topic=events set=remote.storage.enable=false
      100-3000 incremental-alter-configs topic=events set=remote.storage.enable=true
      """),
  /// Syncing covers the earlier records of a topic, which gets no later ones before a blackout.
  SYNCING_ENABLED(
      2,
      "write-caching",
      """
      0-0 incremental-alter-configs topic=events set=max.message.bytes=0
      300-600 incremental-alter-configs topic=events set=write.caching=false
      2000-2500 blackout detail=0
      500-1000 incremental-alter-configs topic=events set=max.message.bytes=1048588
      """),
  /// Fetch sessions may be evicted after two idle minutes.
  IDLE_SESSIONS(
      1,
      "default-timers",
      """
      0-0 abandoned-sessions node=A
      122000-125000 abandoned-sessions node=A
      """),
  /// A backup brings back a deleted topic and its group's offsets.
  DELETION_AFTER_BACKUP(
      2,
      "consumer",
      """
      0-0 backup/restore age-ms=1500
      300-1000 delete-topics topic=events
      """);

  record Line(int minMs, int maxMs, List<String> actions, Options arguments) {
    private static Line parse(String text) {
      String[] words = text.split(" ", 3);
      int dash = words[0].lastIndexOf('-');
      return new Line(
          Integer.parseInt(words[0].substring(0, dash)),
          Integer.parseInt(words[0].substring(dash + 1)),
          List.of(words[1].split("\\|")),
          Options.parse(words.length > 2 ? words[2] : ""));
    }
  }

  /// Its relative frequency.
  final double weight;

  private final String features;
  private final String script;

  Sequence(double weight, String features, String script) {
    this.weight = weight;
    this.features = features;
    this.script = script;
  }

  List<Line> lines() {
    return script.lines().map(Line::parse).toList();
  }

  Stream<String> actions() {
    return lines().stream().flatMap(it -> it.actions.stream());
  }

  /// Its actions, and the features that they need.
  List<String> effects() {
    return Stream.concat(Stream.of(features.split(" ")).filter(it -> !it.isEmpty()), actions())
        .toList();
  }
}
