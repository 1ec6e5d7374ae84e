package io.millrace.simulation.fault;

import io.millrace.simulation.audit.InvariantBroken;
import io.millrace.simulation.cluster.SimulatedCluster;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.simulation.scenario.Fault;
import io.millrace.simulation.scenario.FaultKind;
import io.millrace.virtual.DiskSnapshot;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// After an outage, most or all voters start on empty mount points and form a new cluster with the
/// same id. They restart a few times, which raises their epoch. The nodes with intact disks start
/// last.
///
/// Those nodes may stop, but must keep their committed metadata and must not join. Finally the
/// original disks are mounted again, so no loss is excused. Clients cannot reach the new cluster;
/// linked clusters can.
final class EmptyVoters extends Incident {
  private final Map<SimulatedNode, DiskSnapshot> unmounted = new LinkedHashMap<>();
  private final Map<SimulatedNode, Copies> survivors = new LinkedHashMap<>();
  private final List<SimulatedNode> replacements = new ArrayList<>();

  EmptyVoters(Context context, Fault fault) {
    super(context, fault);
  }

  @Override
  void begin() {
    awaitCalm(this::unmount);
  }

  private void unmount() {
    int voters = context.scenario().voters();
    int empty = fault.kind() == FaultKind.EMPTY_CLUSTER ? voters : voters / 2 + 1;
    for (SimulatedNode node : cluster.nodes()) {
      long committed =
          Objects.requireNonNull(Objects.requireNonNull(node.assembly()).image()).offset();
      takeDown(node);
      if (node.id() <= voters && (node.id() + fault.node()) % voters < empty) {
        log(node.name() + " has empty disks");
        unmounted.put(node, node.machine().disk().snapshot());
        node.machine().disk().lose();
        replacements.add(node.duplicateAt(node.name()));
      } else {
        survivors.put(
            node, Copies.on(node, METADATA_LOG).filter(it -> it.lastOffset() <= committed));
      }
    }
    cutClients();
    restartReplacements(random.nextInt(4));
  }

  private void restartReplacements(int remaining) {
    replacements.forEach(SimulatedNode::kill);
    replacements.forEach(SimulatedNode::start);
    after(
        2 * SECOND,
        remaining > 0 ? () -> restartReplacements(remaining - 1) : this::startSurvivors);
  }

  private void startSurvivors() {
    survivors.keySet().forEach(SimulatedNode::release);
    after(2 * SECOND + fault.lastsNanos(), this::mount);
  }

  private void mount() {
    survivors.forEach((node, committed) -> {
      Copies lost = committed.minus(Copies.on(node, METADATA_LOG));
      if (!lost.isEmpty() || node.isReady()) {
        throw new InvariantBroken(
            EmptyVoters.class, node + " has joined the new cluster, and lost " + lost);
      }
      node.kill();
    });
    log("the original disks are mounted again");
    replacements.forEach(SimulatedNode::kill);
    replacements.clear();
    survivors.clear();
    unmounted.forEach((node, content) -> node.machine().disk().restore(content, ROOT));
    for (SimulatedNode node : cluster.nodes()) {
      world.network().link(SimulatedCluster.CLIENTS, node.name()).heal();
      node.release();
    }
    await("recovery", cluster::isWhole, this::end);
  }

  private void cutClients() {
    cluster
        .nodes()
        .forEach(node -> world.network().link(SimulatedCluster.CLIENTS, node.name()).cut());
  }

  @Override
  void heal() {
    if (!replacements.isEmpty()) {
      cutClients();
    }
  }

  @Override
  boolean mayStop(SimulatedNode node) {
    return survivors.containsKey(node);
  }

  @Override
  boolean excludes(FaultKind kind) {
    return true;
  }
}
