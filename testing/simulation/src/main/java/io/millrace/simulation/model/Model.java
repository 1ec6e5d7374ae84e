package io.millrace.simulation.model;

import io.millrace.admin.link.LinkStatus;
import io.millrace.simulation.audit.InvariantBroken;
import io.millrace.simulation.program.Program;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/// Collects the responses of a run, and applies the rules to them.
public final class Model {
  public final ClientHistory clients;
  public final OperatorHistory operator;
  public final RemovedRecordsReturn trash = new RemovedRecordsReturn();
  public final MissingKeysReturn keys = new MissingKeysReturn();
  final RestoresAreReported restores = new RestoresAreReported();
  public final Program program;
  final LongSupplier nanos;

  private final Set<String> hadAcls = new TreeSet<>();
  private final StatusIsTrue status = new StatusIsTrue(this);
  private final SwitchOffsetsNeverRise switchOffsets = new SwitchOffsetsNeverRise();

  public Model(Program program, LongSupplier nanos) {
    this.program = program;
    this.nanos = nanos;
    this.clients = new ClientHistory(nanos);
    this.operator = new OperatorHistory(program.topology(), nanos);
  }

  public void onStatus(String cluster, long askedNanos, List<LinkStatus> links) {
    operator.onStatus(cluster, askedNanos, links);
    links.forEach(link -> restores.onStatus(cluster, askedNanos, link));
    links.forEach(link -> status.check(cluster, askedNanos, link));
    links.forEach(link -> switchOffsets.check(operator, cluster, link));
  }

  /// @param topics those for which a mirror has an ACL of [ClusterView#PRINCIPAL]
  public void onMirroredAcls(String cluster, Set<String> topics) {
    if (!topics.isEmpty()) {
      hadAcls.add(cluster);
    } else if (hadAcls.contains(cluster)
        && !operator.any(it -> it.is("delete-acls", "delete-topics"))
        && operator.any(it -> it.is("empty-cluster") && !it.isAt(cluster))) {
      throw new InvariantBroken(Model.class, cluster + " has no ACL left");
    }
  }

  public void onHeartbeats(
      String cluster,
      List<RestoreWindow.Heartbeat> acknowledged,
      Predicate<RestoreWindow.Heartbeat> isKept) {
    List<Attempt> steps = operator.all("restore-cluster").filter(it -> it.isAt(cluster)).toList();
    restores.add(cluster, RestoreWindow.find(steps, acknowledged, isKept));
  }

  public boolean mayHaveUndoneHealing(String cluster) {
    return restores.mayHaveUndoneHealing(cluster, operator);
  }

  /// Checks what must hold in every read. Waiting would only let retention remove the evidence.
  public void checkSafety(ClusterView view) {
    KeptOrReported.checkLogs(new FinalState(this, Map.of(view.name(), view)), view);
  }

  /// Checks the state after the faults and the producers have stopped. A failed check has no
  /// effect, so it can be repeated while the clusters converge.
  public void check(Map<String, ClusterView> views) {
    var end = new FinalState(this, views);
    KeptOrReported.check(end);
    restores.check(end);
    trash.expect(end);
    keys.expect(end);
    TransactionsStayWhole.check(end);
    OneClusterWrites.check(end);
    MirrorsStopAtDivergence.check(end);
    ClustersConverge.check(end);
    status.check(end);
    GroupsSkipNothing.check(end);
    AccessStaysRevoked.check(end);
    ReadsNeedAnAcl.check(end);
  }

  /// The checks that the steps have made inapplicable. A run that passes says nothing about them.
  public List<String> waivedChecks() {
    List<String> waived = new ArrayList<>();
    if (!operator.followedRunbook()) {
      waived.add(
          "the RPO, the single writer, the copier and the recovery of links, because a step departed from the runbooks");
    }
    program.topicNames().stream()
        .filter(topic -> !operator.leftUsable(topic))
        .forEach(topic ->
            waived.add(
                "the groups and final writes of "
                    + topic
                    + ", because a step may have replaced or blocked it"));
    return waived;
  }
}
