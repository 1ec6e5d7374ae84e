package io.millrace.simulation.fault;

import io.millrace.simulation.cluster.SimulatedCluster;
import io.millrace.simulation.scenario.Fault;
import io.millrace.virtual.Link;
import io.millrace.virtual.VirtualNetwork;
import io.millrace.virtual.VirtualWorld;
import java.util.ArrayList;
import java.util.List;

/// What goes wrong between machines. All of it is survived, and ends by itself.
final class NetworkFaults {

  private final VirtualNetwork network;
  private final SimulatedCluster cluster;
  private final VirtualWorld world;
  private final Disturbances disturbances;

  NetworkFaults(VirtualWorld world, SimulatedCluster cluster, Disturbances disturbances) {
    this.network = world.network();
    this.cluster = cluster;
    this.world = world;
    this.disturbances = disturbances;
  }

  /// Whether nothing that a cut had held was still on its way between the clients and the machine.
  ///
  /// @param sinceNanos virtual time
  boolean nothingLateSince(String machine, long sinceNanos) {
    return network.link(SimulatedCluster.CLIENTS, machine).lateUntilNanos() < sinceNanos
        && network.link(machine, SimulatedCluster.CLIENTS).lateUntilNanos() < sinceNanos;
  }

  void cut(Fault fault) {
    List<String> side = new ArrayList<>(List.of(cluster.machine(fault.node())));
    boolean two = fault.detail() % 3 == 0 && cluster.size() > 2;
    if (two) {
      side.add(cluster.machine(fault.other()));
    }
    List<String> rest = cluster.machines();
    rest.removeAll(side);
    if (fault.detail() % 2 == 0) {
      rest.remove(SimulatedCluster.CLIENTS);
    }
    side.forEach(one -> rest.forEach(other -> cut(one, other, fault)));
    world.after(
        fault.lastsNanos(), () -> side.forEach(one -> rest.forEach(other -> heal(one, other))));
  }

  /// Two nodes do not hear each other, and everybody else hears both.
  void cutPair(Fault fault) {
    int apart = 1 + fault.detail() % (cluster.size() - 1);
    String one = cluster.machine(fault.node());
    String other = cluster.machine((fault.node() + apart) % cluster.size());
    cut(one, other, fault);
    world.after(fault.lastsNanos(), () -> heal(one, other));
  }

  private void cut(String one, String other, Fault fault) {
    network.cut(one, other);
    disturbances.last(one, other, fault.lastsNanos());
  }

  private void heal(String one, String other) {
    network.link(one, other).heal();
    network.link(other, one).heal();
  }

  void cutOneWay(Fault fault) {
    String from = cluster.machine(fault.node());
    String to = cluster.machine(fault.other());
    Link link = network.link(from, to);
    link.cut();
    disturbances.last(from, to, fault.lastsNanos());
    world.after(fault.lastsNanos(), link::heal);
  }

  void lose(Fault fault) {
    double rate = 0.01 + fault.detail() % 10 / 50.0;
    network.everyLink(link -> link.loss(rate));
    disturbances.last(SimulatedCluster.CLIENTS, fault.lastsNanos());
    world.after(
        fault.lastsNanos(),
        () ->
            network.everyLink(link -> {
              // A packet that was lost five times comes six seconds later, and all behind it too.
              link.loss(0);
              disturbances.until(SimulatedCluster.CLIENTS, link.lateUntilNanos());
            }));
  }

  void delay(Fault fault) {
    long nanos = 5_000_000L + fault.detail() % 150 * 1_000_000L;
    disturbances.delay(cluster.machine(fault.node()), fault.lastsNanos() + 2 * nanos);
    for (Link link : linksOf(cluster.machine(fault.node()))) {
      link.latency(nanos / 2, nanos);
      world.after(fault.lastsNanos(), () -> link.latency(50_000, 500_000));
    }
  }

  /// Clients reach all nodes as before. What they are answered may hang on another node.
  void slowDown(Fault fault) {
    String machine = cluster.machine(fault.node());
    long nanos = 100_000_000L + fault.detail() % 401 * 1_000_000L;
    for (String other : cluster.machines()) {
      if (!other.equals(machine) && !other.equals(SimulatedCluster.CLIENTS)) {
        for (Link link : List.of(network.link(machine, other), network.link(other, machine))) {
          link.latency(nanos - nanos / 10, nanos);
          world.after(fault.lastsNanos(), () -> link.latency(50_000, 500_000));
        }
      }
    }
    disturbances.last(SimulatedCluster.CLIENTS, fault.lastsNanos());
  }

  /// What a fetch brings may take longer than anybody waits for it.
  void throttle(Fault fault) {
    String machine = cluster.machine(fault.node());
    long bytesASecond = 10_000L << fault.detail() % 7;
    List<Link> slow =
        fault.detail() / 7 % 3 == 0
            ? List.of(network.link(machine, cluster.machine(fault.other())))
            : linksOf(machine);
    slow.forEach(link -> link.bandwidth(bytesASecond));
    disturbances.last(machine, fault.lastsNanos());
    world.after(fault.lastsNanos(), () -> slow.forEach(link -> link.bandwidth(Long.MAX_VALUE)));
  }

  /// Those to and from all other machines.
  private List<Link> linksOf(String machine) {
    List<Link> links = new ArrayList<>();
    for (String other : cluster.machines()) {
      if (!other.equals(machine)) {
        links.add(network.link(machine, other));
        links.add(network.link(other, machine));
      }
    }
    return links;
  }

  void reset(Fault fault) {
    String one = cluster.machine(fault.node());
    String other = cluster.machine(fault.other());
    network.reset(one, other);
    disturbances.last(one, other, 0);
  }
}
