package io.millrace.acceptance.parity;

import static io.millrace.acceptance.chaos.LinkProxies.CLIENTS;

import io.millrace.acceptance.chaos.Plane;
import io.millrace.acceptance.chaos.ProxiedCluster;
import io.millrace.acceptance.chaos.Topology;
import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.parity.Fault.Traffic;
import java.time.Duration;
import java.util.List;

/// Carries out a [Fault], and returns when all nodes serve again.
record FaultInjector(Topology topology, ProxiedCluster cluster, Operator operator) {

  void inject(Fault fault) {
    switch (fault) {
      case Fault.None _ -> {}
      case Fault.Pause(var nodes, int seconds) -> {
        cluster.signal("STOP", nodes);
        pass(seconds);
        cluster.network().heal();
        cluster.signal("CONT", nodes);
      }
      case Fault.Cut(var nodes, Traffic traffic, int seconds) -> {
        nodes.forEach(node -> cut(node, nodes, traffic));
        pass(seconds);
        cluster.network().heal();
      }
      case Fault.Kill(var nodes, int seconds) -> {
        nodes.forEach(cluster::kill);
        pass(seconds);
        cluster.network().heal();
        start(nodes);
      }
      case Fault.Overlap(var cut, Fault second) -> {
        cut.nodes().forEach(node -> cut(node, cut.nodes(), cut.traffic()));
        pass(cut.seconds());
        // A pause and a kill heal the network at their end.
        inject(second);
      }
      case Fault.DroppedConnections(var planes, int seconds) -> {
        planes.forEach(cluster.network()::dropConnections);
        pass(seconds);
      }
      case Fault.DroppedPackets(int broker, int maxBytes, int seconds) -> {
        cluster.network().dropPacketsAbove(maxBytes, broker, Plane.BROKER);
        pass(seconds);
        cluster.network().heal();
      }
      case Fault.RollingRestart(var nodes) -> {
        for (int node : nodes) {
          cluster.stop(List.of(node));
          start(List.of(node));
          if (!operator.awaitInSync()) {
            return;
          }
        }
      }
      case Fault.FullRestart _ -> {
        cluster.stop(topology.nodes());
        start(topology.nodes());
      }
      case Fault.NewAddress(int broker) -> {
        cluster.stop(List.of(broker));
        cluster.network().changeAddress(broker);
        start(List.of(broker));
      }
      case Fault.LateLoadBalancer(int broker, int seconds) -> {
        cluster.stop(List.of(broker));
        cluster.start(broker);
        cluster.network().refuse(broker, Plane.CLIENT);
        cluster.awaitServing(broker);
        pass(seconds);
        cluster.network().accept(broker, Plane.CLIENT);
      }
    }
  }

  void start(List<Integer> nodes) {
    nodes.forEach(cluster::start);
    nodes.forEach(cluster::awaitServing);
  }

  private void cut(int node, List<Integer> side, Traffic traffic) {
    List<Plane> planes =
        switch (traffic) {
          case REPLICATION -> List.of(Plane.BROKER);
          case CONTROLLER -> List.of(Plane.CONTROLLER);
          case NODES, NODES_AND_CLIENTS, INBOUND, OUTBOUND ->
              List.of(Plane.BROKER, Plane.CONTROLLER);
        };
    for (int other : topology.nodes()) {
      if (other == node || (side.contains(other) && side.size() < topology.size())) {
        continue;
      }
      for (Plane plane : planes) {
        if (traffic != Traffic.INBOUND) {
          cluster.network().cut(node, other, plane);
        }
        if (traffic != Traffic.OUTBOUND) {
          cluster.network().cut(other, node, plane);
        }
      }
    }
    if (traffic == Traffic.NODES_AND_CLIENTS) {
      cluster.network().cut(node, CLIENTS, Plane.CLIENT);
      cluster.network().cut(CLIENTS, node, Plane.CLIENT);
    }
  }

  static void pass(int seconds) {
    long end = System.nanoTime() + Duration.ofSeconds(seconds).toNanos();
    Await.until(
        seconds + " s have passed",
        Duration.ofSeconds(seconds).plusMinutes(1),
        Duration.ofMillis(50),
        () -> end - System.nanoTime(),
        leftNanos -> leftNanos <= 0);
  }
}
