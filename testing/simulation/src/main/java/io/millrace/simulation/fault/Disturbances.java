package io.millrace.simulation.fault;

import io.millrace.simulation.cluster.SimulatedCluster;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.virtual.VirtualNode;
import io.millrace.virtual.VirtualWorld;
import java.util.Map;
import java.util.TreeMap;

/// Until when running nodes may owe their clients answers, for what was done to them or to their
/// links. That a node is down is not noted here.
final class Disturbances {

  private final VirtualWorld world;
  private final Map<String, Long> untilNanos = new TreeMap<>();
  private final Map<String, Long> delayedUntilNanos = new TreeMap<>();
  private long frozenUntilNanos;

  Disturbances(VirtualWorld world) {
    this.world = world;
  }

  /// Notes what begins now.
  ///
  /// @param machine a node's, or the clients', which concerns all nodes
  /// @param nanos how long it lasts at most
  void last(String machine, long nanos) {
    until(machine, world.nanos() + nanos);
  }

  /// Notes that a machine's links are slow from now on: answers come late, but no later than any
  /// client waits.
  void delay(String machine, long nanos) {
    delayedUntilNanos.merge(machine, world.nanos() + nanos, Math::max);
  }

  /// @param nanos virtual time
  void until(String machine, long nanos) {
    untilNanos.merge(machine, nanos, Math::max);
  }

  /// The same for what concerns the link between two machines, if clients are at one end.
  void last(String one, String other, long nanos) {
    if (one.equals(SimulatedCluster.CLIENTS)) {
      last(other, nanos);
    } else if (other.equals(SimulatedCluster.CLIENTS)) {
      last(one, nanos);
    }
  }

  /// Freezes a node's process: nobody can wake it before.
  void freeze(SimulatedNode node, long nanos) {
    freeze(node.machine(), nanos);
  }

  void freezeClients(long nanos) {
    freeze(world.node(SimulatedCluster.CLIENTS), nanos);
  }

  private void freeze(VirtualNode machine, long nanos) {
    machine.pause(nanos);
    last(machine.name(), nanos);
    frozenUntilNanos = Math.max(frozenUntilNanos, world.nanos() + nanos);
  }

  boolean isAnyFrozen() {
    return world.nanos() < frozenUntilNanos;
  }

  /// Whether nothing has disturbed the node since then, nor does now.
  ///
  /// @param sinceNanos virtual time
  boolean noneSince(String node, long sinceNanos) {
    return isOver(node, sinceNanos) && isOver(SimulatedCluster.CLIENTS, sinceNanos);
  }

  boolean noDelaySince(String node, long sinceNanos) {
    return delayedUntilNanos.getOrDefault(node, Long.MIN_VALUE) < sinceNanos
        && delayedUntilNanos.getOrDefault(SimulatedCluster.CLIENTS, Long.MIN_VALUE) < sinceNanos;
  }

  private boolean isOver(String machine, long nanos) {
    return untilNanos.getOrDefault(machine, Long.MIN_VALUE) < nanos;
  }
}
