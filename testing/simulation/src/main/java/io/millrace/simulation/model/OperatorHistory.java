package io.millrace.simulation.model;

import static io.millrace.simulation.program.Step.MS;

import io.millrace.admin.link.LinkPlan;
import io.millrace.admin.link.LinkReport;
import io.millrace.admin.link.LinkState;
import io.millrace.admin.link.LinkStatus;
import io.millrace.simulation.program.Program;
import io.millrace.simulation.program.Step;
import io.millrace.simulation.scenario.FaultKind;
import io.millrace.simulation.scenario.FaultLog;
import io.millrace.simulation.scenario.FaultLog.Injection;
import io.millrace.simulation.scenario.Topology;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/// The operator's commands, and the link states that the clusters reported. A refused command is
/// removed, so it excuses nothing.
public final class OperatorHistory {
  /// Time for a mirror to learn that a source leader, which still responds, was replaced.
  private static final long LEADER_CHECK_NANOS = 3_000 * MS;

  private static final Set<FaultKind> CUTS =
      EnumSet.of(FaultKind.CUT, FaultKind.CUT_ONE_WAY, FaultKind.CUT_PAIR, FaultKind.PERMANENT_CUT);

  /// They also record the commands that are not confined to a topic or a link.
  final List<OperatorHistory> otherOrigins = new ArrayList<>();

  final String origin;
  private final List<Topology.Edge> edges;
  private final Topology topology;
  private final FaultHistory faults;
  private final Excuses excuses;
  private final LongSupplier nanos;
  private final List<Attempt> attempts = new ArrayList<>();
  private final Set<String> primaries = new TreeSet<>();

  /// By cluster and link.
  private final Map<List<String>, Long> safeBeforeNanos = new LinkedHashMap<>();

  /// By link, or in a mesh by cluster, the latest such time from before any departure from the
  /// runbooks.
  private final Map<String, Long> mirroredBeforeNanos = new TreeMap<>();

  /// By cluster, when it was last known to be a primary, or to have all records of its source.
  private final Map<String, Long> currentNanos = new TreeMap<>();

  private long longestLagMs;

  /// By the id of a step that elects uncleanly, the end of the records on all running replicas.
  private final Map<Integer, Long> commonEnds = new TreeMap<>();

  OperatorHistory(Program program, FaultHistory faults, Excuses excuses, LongSupplier nanos) {
    this.excuses = excuses;
    this.faults = faults;
    this.topology = program.topology();
    this.origin = program.origin();
    this.edges = program.links();
    primaries.add(origin);
    this.nanos = nanos;
  }

  public Attempt sent(Step step, @Nullable LinkPlan plan) {
    long safe =
        plan == null
            ? 0
            : safeBeforeNanos.getOrDefault(List.of(step.cluster(), plan.link().name()), 0L);
    attempts.add(new Attempt(step, nanos.getAsLong(), isPrimary(step.cluster()), plan, safe));
    if (!step.options().has("topic") && !step.options().has("link")) {
      otherOrigins.forEach(it -> it.attempts.add(attempts.getLast()));
    }
    return attempts.getLast();
  }

  /// Precedes [#accepted] and [#refused].
  public void ended(Attempt attempt, boolean responded) {
    attempt.endedNanos = nanos.getAsLong();
    attempt.respondedNanos = responded ? attempt.endedNanos : Write.NEVER;
  }

  /// When the command has taken effect in every broker, if it ever does.
  long doneNanos(Attempt attempt) {
    return faults.propagatedNanos(attempt.endedNanos);
  }

  void onElection(Step step, long commonEnd) {
    commonEnds.put(step.id(), commonEnd);
  }

  /// The offset below which an unclean election keeps all records; 0 for any other command. A late
  /// election may have chosen a replica that was down when the command was sent.
  long commonEnd(Attempt election) {
    return election.acceptedNanos - election.sentNanos < Step.SECOND
        ? commonEnds.getOrDefault(election.step.id(), 0L)
        : 0;
  }

  public void accepted(Attempt attempt, ApiMessage response) {
    attempt.acceptedNanos = nanos.getAsLong();
    attempt.response = response;
  }

  public void refused(Attempt attempt) {
    attempts.remove(attempt);
    otherOrigins.forEach(it -> it.refused(attempt));
  }

  void onStatus(String cluster, long askedNanos, List<LinkStatus> links) {
    if (links.stream().anyMatch(link -> !link.state().acceptsWrites())) {
      primaries.remove(cluster);
    } else if (!links.isEmpty() && links.stream().allMatch(LinkStatus::writable)) {
      primaries.add(cluster);
    }
    longestLagMs = longestLagMs();
    currentNanos.merge(cluster, askedNanos, (before, now) -> isPrimary(cluster) ? now : before);
    for (LinkStatus link : links) {
      long safeNanos = safeBefore(cluster, askedNanos, link);
      currentNanos.merge(cluster, safeNanos, Math::max);
      safeBeforeNanos.put(List.of(cluster, link.link().name()), safeNanos);
      if (followedRunbook()) {
        mirroredBeforeNanos.merge(
            topology == Topology.MESH ? cluster : link.link().name(), safeNanos, Math::max);
      }
      for (Attempt attempt : attempts) {
        if (attempt.has("link", link.link().name())
            && !attempt.isAt(cluster)
            && link.state() == LinkState.MIRRORING
            && attempt.isFollowedIn(link.epoch())) {
          attempt.onMirroring(
              cluster, safeNanos, nanos.getAsLong(), topology == Topology.MESH ? edges.size() : 1);
        }
      }
    }
  }

  /// The furthest that any cluster may have been behind its source, by a wall clock.
  long longestLagMs() {
    return currentNanos.values().stream()
        .mapToLong(it -> faults.elapsedMs(it, nanos.getAsLong()))
        .reduce(longestLagMs, Math::max);
  }

  /// By this status, the mirror has the records that were committed before the returned time. 0 if
  /// unknown. Allows for rounding, and for a drift that overlaps the RPO, and for the records of a
  /// new source leader while a cut may hide its election from the previous one.
  long safeBefore(String cluster, long askedNanos, LinkStatus link) {
    if (!(link.state().fetches() || link.state() == LinkState.PAUSED)
        || !(link.rpoMs() instanceof Long rpoMs)) {
      return 0;
    }
    long claimedNanos = askedNanos - (rpoMs + 10) * MS;
    Predicate<Injection> overlaps = it -> FaultHistory.recoveredNanos(it) > claimedNanos;
    boolean drifted =
        faults.in(cluster).filter(overlaps).anyMatch(it -> it.kind() == FaultKind.CLOCK_DRIFT);
    String source = link.link().remote();
    boolean cut = faults.in(source).filter(overlaps).anyMatch(it -> CUTS.contains(it.kind()));
    long readNanos = claimedNanos - (drifted ? rpoMs * MS / 8 : 0);
    long deposedNanos = cut ? faults.unannouncedElectionNanos(source, readNanos) : readNanos;
    excuses.grant(Excuse.HIDDEN_ELECTION, deposedNanos, deposedNanos < readNanos);
    return Math.max(0, Math.max(deposedNanos, readNanos - LEADER_CHECK_NANOS));
  }

  /// Whether the cluster last reported that it accepts writes.
  public boolean isPrimary(String cluster) {
    return primaries.contains(cluster);
  }

  Stream<Attempt> all() {
    return attempts.stream();
  }

  Stream<Attempt> all(String... actions) {
    return attempts.stream().filter(attempt -> attempt.is(actions));
  }

  boolean any(Predicate<Attempt> condition) {
    return attempts.stream().anyMatch(condition);
  }

  List<Attempt> switches() {
    return attempts.stream().filter(Attempt::isSwitch).toList();
  }

  public List<String> acceptedActions() {
    return attempts.stream()
        .filter(it -> it.isAccepted() && (it.plan == null || it.plan.from() != it.plan.to()))
        .map(it -> it.step.action())
        .toList();
  }

  /// Whether the cluster may have copied the shared topics from another one.
  boolean mayMirror(String cluster) {
    return !cluster.equals(origin)
        || (topology != Topology.PREFIXED
            && any(it -> it.isAt(cluster) ? it.is("links/create") : it.isSwitch()));
  }

  public boolean followedRunbook() {
    return departureNanos() == Write.NEVER;
  }

  /// When the use of the links first departed from the runbooks. By those, only one link switches,
  /// each time at a mirror whose previous switch has ended, and no link, lease or cluster is
  /// replaced. From then on, two primaries or a stopped link can be the documented result.
  long departureNanos() {
    return topology.clusters().stream()
        .mapToLong(this::replacementNanos)
        .reduce(irregularSwitchNanos(), Math::min);
  }

  /// When the cluster, one of its links or its lease was first replaced or removed.
  long replacementNanos(String cluster) {
    return LongStream.concat(
            faults.replacements(cluster).mapToLong(Injection::fromNanos),
            attempts.stream()
                .filter(it ->
                    it.isAt(cluster)
                        && (it.is("links/delete", "links/drop-lease")
                            || (it.is("links/create")
                                && it.plan != null
                                && it.plan.from() == null)))
                .mapToLong(it -> it.sentNanos))
        .min()
        .orElse(Write.NEVER);
  }

  private long irregularSwitchNanos() {
    Attempt previous = null;
    boolean confirmed = false;
    for (Attempt next : switches()) {
      boolean repeated = previous != null && previous.isAt(next.step.cluster());
      boolean atMirror =
          next.plan != null
              && (next.plan.from() == LinkState.MIRRORING || next.plan.from() == LinkState.PAUSED)
              && (previous == null || next.safeBeforeNanos > 0)
              && (previous == null
                  || topology != Topology.MESH
                  || previous.healedNanos < next.sentNanos);
      // A link with a prefix cannot stop the writes at its source.
      if (topology == Topology.PREFIXED
          // The mirror may not have seen a repeated failover, so its own can conflict with that.
          || (confirmed && !repeated && next.isFailover())
          || !next.isAccepted()
          || !(repeated || atMirror)
          || !next.has("link", edges.getFirst().name())) {
        return next.sentNanos;
      }
      confirmed = repeated && (confirmed || next.isFailover());
      previous = next;
    }
    return Write.NEVER;
  }

  /// The failovers that may have moved this write to a side topic. After a departure from the
  /// runbooks any of them may, unless every mirror had the write by then.
  List<Attempt> failoversAffecting(Write write) {
    List<Attempt> failovers = all("links/failover").toList();
    if (failovers.isEmpty() || followedRunbook()) {
      return regularFailoversAffecting(write);
    }
    Stream<String> mirrors =
        topology == Topology.MESH
            ? topology.clusters().stream().filter(it -> !it.equals(write.cluster))
            : edges.stream().map(Topology.Edge::name);
    boolean wasEverywhere =
        mirrors.allMatch(it -> write.completedNanos < mirroredBeforeNanos.getOrDefault(it, 0L))
            && !replacedByCommand(write.topic())
            && failovers.stream().noneMatch(it -> warnedOfRecopy(it, write));
    return wasEverywhere ? regularFailoversAffecting(write) : failovers;
  }

  /// Those from before any departure from the runbooks.
  List<Attempt> regularFailoversAffecting(Write write) {
    return all("links/failover")
        .filter(it ->
            !it.isAt(write.cluster)
                && (write.completedNanos >= it.safeBeforeNanos || warnedOfRecopy(it, write))
                && write.beganNanos < it.healedNanos
                && it.sentNanos < departureNanos())
        .toList();
  }

  private static boolean warnedOfRecopy(Attempt failover, Write write) {
    return write.items.stream().anyMatch(item -> failover.warnedOfRecopy(item.partition()));
  }

  /// Whether a restore of the cluster may need remote segments that were deleted after its backup:
  /// by healing, or with a deleted topic that has left the trash.
  public boolean mayLackRemoteSegments(String cluster, TopicPartition partition) {
    String topic = Topology.sharedName(partition.topic());
    var shared = new TopicPartition(topic, partition.partition());
    return mayHaveUndoneHealing(cluster)
        || faults
            .restores(cluster)
            .anyMatch(restore ->
                faults.hasRemoteDeletionSince(cluster, shared, restore.backupNanos())
                    && isUndone(restore, cluster, topic, "delete-topics")
                    && isUndone(restore, cluster, topic, "trash/restore", "trash/purge"));
  }

  /// Whether a metadata restore has undone the creation of a topic that was restored from the
  /// trash.
  boolean hasUndoneTrashRestore(String cluster, String topic) {
    return faults
        .restores(cluster)
        .anyMatch(it -> !it.wholeDisks() && isUndone(it, cluster, topic, "trash/restore"));
  }

  /// Whether a restore after this time has undone a command that changes the topic's records.
  boolean hasUndoneCommand(String cluster, String topic, long sinceNanos) {
    return faults
        .restores(cluster)
        .anyMatch(restore ->
            sinceNanos < restore.restoreNanos()
                && (isUndone(
                        restore, cluster, topic, "delete-topics", "delete-records", "trash/restore")
                    || isUndone(
                        restore, cluster, topic, "alter-configs", "incremental-alter-configs")));
  }

  /// Whether a backup has created the deleted topic again, after the backup of this restore.
  boolean isRecreatedSince(FaultLog.Restore restore, Write write) {
    long beforeNanos = Math.min(restore.restoreNanos(), write.acknowledgedNanos);
    return all("backup/restore")
        .filter(it -> restore.backupNanos() < it.acceptedNanos && it.sentNanos < beforeNanos)
        .map(it -> it.step.cluster())
        .filter(cluster -> faults.restores(cluster).anyMatch(restore::equals))
        .anyMatch(cluster ->
            all("delete-topics")
                .anyMatch(it ->
                    it.isAt(cluster)
                        && it.has("topic", write.topic())
                        && it.sentNanos < beforeNanos));
  }

  /// Whether the restore has undone a reassignment, which leaves the logs of the new replicas
  /// unlisted.
  boolean isMovedSince(FaultLog.Restore restore, TopicPartition partition) {
    return all("alter-partition-reassignments")
        .filter(it -> it.names(partition) && it.sentNanos < restore.restoreNanos())
        .filter(it -> restore.backupNanos() < doneNanos(it))
        .anyMatch(it -> faults.restores(it.step.cluster()).anyMatch(restore::equals));
  }

  private boolean isUndone(
      FaultLog.Restore restore, String cluster, String topic, String... actions) {
    return all(actions)
        .anyMatch(it ->
            it.isAt(cluster)
                && it.has("topic", topic)
                && restore.backupNanos() < it.acceptedNanos
                && it.sentNanos < restore.restoreNanos());
  }

  /// Healing deletes the remote segments of a diverged tail. A restore to the time before needs
  /// them again, and also undoes the side topic.
  public boolean mayHaveUndoneHealing(String cluster) {
    long departureNanos = departureNanos();
    return faults
        .diskRestores(cluster)
        .anyMatch(restore ->
            all("links/failover")
                .anyMatch(it ->
                    !it.isAt(cluster)
                        && it.sentNanos < restore.restoreNanos()
                        && it.verifiedNanos > Math.min(restore.backupNanos(), departureNanos)));
  }

  /// The values that commands may have given to a setting of a topic.
  Stream<String> values(String topic, String setting) {
    return all()
        .filter(it -> it.configures(topic) && it.settingKey().equals(setting))
        .map(Attempt::settingValue);
  }

  /// Whether a command or a restore may have replaced the topic's log, so that its offsets were
  /// used twice.
  boolean replaced(String topic) {
    return faults.restores().findAny().isPresent() || replacedByCommand(topic);
  }

  boolean replacedByCommand(String topic) {
    return any(it -> it.has("topic", topic) && it.replacesLog());
  }

  /// Whether nothing has given the topic a reason to refuse writes or to stop mirroring.
  public boolean leftUsable(String topic) {
    return !replaced(topic) && !blockedByCommand(topic);
  }

  boolean blockedByCommand(String topic) {
    return replacedByCommand(topic)
        || all("create-topics")
            .anyMatch(it -> it.has("topic", topic + LinkReport.SIDE_TOPIC_SUFFIX))
        || values(topic, "max.message.bytes").findAny().isPresent();
  }

  /// Whether the failover follows all others of the only link that switched, and no ledger was
  /// lost.
  boolean isLastDecision(Attempt failover) {
    String link = failover.step.options().text("link");
    return !faults.hasReplacedCluster()
        && !any(it ->
            it.is("links/delete")
                || (it.isSwitch()
                    && !it.equals(failover)
                    && (!it.has("link", link) || it.acceptedNanos > failover.sentNanos)));
  }
}
