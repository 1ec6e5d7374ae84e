package io.millrace.acceptance.parity;

import io.millrace.acceptance.chaos.Plane;
import java.util.List;

/// What happens to the nodes in one event. [FaultInjector] carries it out.
sealed interface Fault {

  /// Whether this node's process ends and starts again.
  default boolean restarts(int node) {
    return switch (this) {
      case None _, Pause _, Cut _, DroppedConnections _, DroppedPackets _ -> false;
      case Overlap it -> it.second().restarts(node);
      case Kill it -> it.nodes().contains(node);
      case RollingRestart it -> it.nodes().contains(node);
      case FullRestart _ -> true;
      case NewAddress it -> it.broker() == node;
      case LateLoadBalancer it -> it.broker() == node;
    };
  }

  record None() implements Fault {}

  record Pause(List<Integer> nodes, int seconds) implements Fault {}

  /// Separates these nodes from the others, or from each other if there are no others.
  record Cut(List<Integer> nodes, Traffic traffic, int seconds) implements Fault {}

  /// @param seconds until they start again
  record Kill(List<Integer> nodes, int seconds) implements Fault {}

  /// Restarts each node when all replicas are in sync.
  record RollingRestart(List<Integer> nodes) implements Fault {}

  /// Stops all nodes at once, and then starts them.
  record FullRestart() implements Fault {}

  /// A broker restarts, and its name then resolves to another address for clients.
  record NewAddress(int broker) implements Fault {}

  /// A broker restarts, and its clients are refused for some seconds after it serves.
  record LateLoadBalancer(int broker, int seconds) implements Fault {}

  /// The established connections between all nodes fall silent for good, and new ones work.
  record DroppedConnections(List<Plane> planes, int seconds) implements Fault {}

  /// A write of more than `maxBytes` from another node stalls its connection to this broker.
  record DroppedPackets(int broker, int maxBytes, int seconds) implements Fault {}

  /// The second fault, a pause or a kill, begins after the cut's seconds. Both end together.
  record Overlap(Cut cut, Fault second) implements Fault {}

  /// What a cut holds back.
  enum Traffic {
    NODES,
    NODES_AND_CLIENTS,
    REPLICATION,
    CONTROLLER,
    /// Only what the other nodes send.
    INBOUND,
    /// Only what is sent to the other nodes.
    OUTBOUND
  }
}
