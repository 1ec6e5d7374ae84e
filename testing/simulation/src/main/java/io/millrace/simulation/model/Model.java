package io.millrace.simulation.model;

import io.millrace.admin.link.LinkStatus;
import io.millrace.simulation.audit.InvariantBroken;
import io.millrace.simulation.program.ClientKind;
import io.millrace.simulation.program.Program;
import io.millrace.simulation.program.Step;
import io.millrace.simulation.scenario.FaultKind;
import io.millrace.simulation.scenario.Topology;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.record.internal.Record;

/// Collects the responses of a run, and applies the rules to them.
public final class Model {
  public final ClientHistory clients;
  public final OperatorHistory operator;
  public final FaultHistory faults = new FaultHistory();
  public final RemovedRecordsReturn trash = new RemovedRecordsReturn();
  public final MissingKeysReturn keys = new MissingKeysReturn();
  public final JobsFinishOnce jobs = new JobsFinishOnce();
  public final ChangesStay changes = new ChangesStay();
  public final LateCommits lateCommits;
  public final CopyLedger copies;
  public final Program program;
  public final LongSupplier nanos;

  final Excuses excuses = new Excuses();

  /// The records that a read has passed without finding them or a reason for that.
  final Set<Write.Item> gaps = new HashSet<>();

  /// By the last check that found a fate for every acknowledged record.
  Map<Write.Item, Outcome> fates = new LinkedHashMap<>();

  private final RestoresAreReported restores = new RestoresAreReported();
  private final Map<String, ReadsAgree> reads = new TreeMap<>();

  /// By cluster and group.
  private final Map<List<String>, GroupsKeepCommits> groups = new LinkedHashMap<>();

  private final Set<String> hadAcls = new TreeSet<>();
  private final StatusIsTrue status = new StatusIsTrue(this);
  private final SwitchOffsetsNeverRise switchOffsets = new SwitchOffsetsNeverRise();
  private final SwitchesKeepEarlierRecords starts = new SwitchesKeepEarlierRecords();
  private final SwitchesPauseBriefly pauses = new SwitchesPauseBriefly();

  public Model(Program program, LongSupplier nanos) {
    this.program = program;
    this.nanos = nanos;
    this.clients = new ClientHistory(nanos);
    this.lateCommits = new LateCommits(clients);
    this.operator = new OperatorHistory(program, faults, excuses, nanos);
    this.copies = new CopyLedger(nanos);
  }

  /// The topics of different origins switch independently, so each origin has its own model.
  public static List<Model> byOrigin(Program program, LongSupplier nanos) {
    List<Model> models = program.byOrigin().stream().map(it -> new Model(it, nanos)).toList();
    models.stream().skip(1).forEach(it -> models.getFirst().operator.otherOrigins.add(it.operator));
    return models;
  }

  public ReadsAgree reads(String cluster) {
    return reads.computeIfAbsent(cluster, _ -> new ReadsAgree(new Explanations(this, cluster)));
  }

  public GroupsKeepCommits commits(String cluster, Program.Client group) {
    return groups.computeIfAbsent(
        List.of(cluster, group.name()),
        _ -> new GroupsKeepCommits(new Explanations(this, cluster), group));
  }

  public void onStatus(String cluster, long askedNanos, List<LinkStatus> links) {
    operator.onStatus(cluster, askedNanos, links);
    links.forEach(
        link -> restores.onStatus(cluster, operator.safeBefore(cluster, askedNanos, link), link));
    links.forEach(link -> status.check(cluster, askedNanos, link));
    links.forEach(link -> switchOffsets.check(operator, cluster, link));
    links.forEach(link -> starts.check(this, cluster, askedNanos, link));
    links.forEach(link -> pauses.check(this, cluster, askedNanos, link));
  }

  /// @param topics those for which a mirror has an ACL of [ClusterView#PRINCIPAL]
  public void onMirroredAcls(String cluster, Set<String> topics) {
    if (!topics.isEmpty()) {
      hadAcls.add(cluster);
    } else if (hadAcls.contains(cluster)
        && !operator.any(it -> it.is("delete-acls", "delete-topics"))
        && program.topology().clusters().stream()
            .filter(other -> !other.equals(cluster))
            .flatMap(faults::in)
            .anyMatch(it -> it.kind() == FaultKind.EMPTY_CLUSTER)) {
      throw new InvariantBroken(Model.class, cluster + " has no ACL left");
    }
  }

  /// @param replicas the records on each running replica, when an unclean election is requested
  public void onElection(Step step, List<List<Record>> replicas) {
    List<Set<String>> values =
        replicas.stream()
            .map(log -> log.stream().map(ClientHistory::valueOf).collect(Collectors.toSet()))
            .toList();
    operator.onElection(
        step,
        values.stream()
            .limit(1)
            .flatMap(Set::stream)
            .filter(value -> values.stream().allMatch(it -> it.contains(value)))
            .map(clients::item)
            // The retry of a plain producer has another offset than its first attempt.
            .filter(item -> item.write().producer.kind() != ClientKind.PLAIN)
            .mapToLong(item -> item.offset() + 1)
            .max()
            .orElse(0));
  }

  /// Checks what must hold in every read. Waiting would only let retention remove the evidence.
  public void checkSafety(ClusterView view) {
    KeptOrReported.checkLogs(new FinalState(this, Map.of(view.name(), view)), view);
    DuplicatesAreExplained.check(clients, view);
  }

  /// Checks the state after the faults and the producers have stopped. It can be repeated while the
  /// clusters converge.
  public void check(Map<String, ClusterView> views) {
    var end = new FinalState(this, views);
    KeptOrReported.check(end);
    restores.check(end);
    ReportsAreExact.check(end);
    TransactionsStayWhole.check(end);
    OneClusterWrites.check(end);
    MirrorsStopAtDivergence.check(end);
    ClustersConverge.check(end);
    status.check(end);
    GroupsSkipNothing.check(end);
    AccessStaysRevoked.check(end);
    ReadsNeedAnAcl.check(end);
    checkClients(end);
  }

  /// Follows [#check] and the restore of the trash.
  public void checkRemovals(Map<String, ClusterView> views) {
    RemovalsAreCovered.check(new FinalState(this, views));
  }

  /// Applies the rules for records and groups to a cluster without a trash, whose links and health
  /// are not this program's concern.
  public void checkRecords(ClusterView view) {
    var end = new FinalState(this, Map.of(view.name(), view));
    KeptOrReported.check(end);
    fates.replaceAll((_, fate) -> fate == Fate.RESTORED ? Excuse.TRIMMED : fate);
    TransactionsStayWhole.check(end);
    GroupsSkipNothing.check(end);
    checkClients(end);
  }

  private void checkClients(FinalState end) {
    for (ClusterView view : end.views()) {
      reads(view.name()).check(end, view);
      jobs.check(end, view);
      program.clients().stream()
          .filter(client -> client.variant().hasMembers())
          .forEach(group -> commits(view.name(), group).check(end, view));
    }
  }

  /// The count of each [Fate] and [Excuse] that has occurred. Those of records are missing before a
  /// check has passed.
  public Map<String, Long> account() {
    Map<String, Long> counts = new TreeMap<>();
    fates.values().forEach(fate -> counts.merge(fate.name(), 1L, Long::sum));
    excuses.subjects.forEach(
        (excuse, subjects) -> counts.put(excuse.name(), (long) subjects.size()));
    return counts;
  }

  /// The checks that the steps have made inapplicable. A run that passes says nothing about them.
  public List<String> waivedChecks() {
    List<String> waived = new ArrayList<>();
    if (excuses.grant(
        Excuse.OUTSIDE_RUNBOOK,
        program.origin(),
        program.topology() != Topology.SINGLE && !operator.followedRunbook())) {
      waived.add(
          "the single writer and the recovery of links after "
              + Step.seconds(operator.departureNanos())
              + " s, when a step departed from the runbooks");
    }
    program.topicNames().stream()
        .filter(topic -> excuses.grant(Excuse.UNUSABLE_TOPIC, topic, !operator.leftUsable(topic)))
        .forEach(topic ->
            waived.add(
                "the final writes of "
                    + topic
                    + ", because a step may have replaced or blocked it"));
    return waived;
  }
}
