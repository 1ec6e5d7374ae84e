package io.millrace.acceptance.chaos;

import static io.millrace.acceptance.harness.Clients.at;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntBiFunction;
import java.util.stream.Stream;

/// The network of a [ProxiedCluster]. A cut is silent: nothing is refused or closed, and the bytes
/// that were sent meanwhile arrive when it ends.
///
/// Node b binds 127.1.b.b, and the connections of node a to it go to a [Link] at 127.1.a.b. Each
/// endpoint has a hosts file that resolves the nodes' names to its own links. Clients reach node b
/// at 127.2.n.b, where n counts its changes of address. One thread calls all methods.
public final class LinkProxies implements AutoCloseable {
  /// The endpoint that stands for all clients.
  public static final int CLIENTS = 0;

  public static final String DOMAIN = ".millrace.test";

  private record Route(int from, int to, Plane plane) {}

  private final Path directory;
  private final List<Integer> nodes;
  private final ToIntBiFunction<Integer, Plane> ports;
  private final Map<Route, Gate> gates = new LinkedHashMap<>();
  private final Map<Route, Link> links = new LinkedHashMap<>();
  private final int[] addressChanges;

  /// @param directory for the hosts files
  LinkProxies(Path directory, List<Integer> nodes, ToIntBiFunction<Integer, Plane> ports) {
    this.directory = directory;
    this.nodes = nodes;
    this.ports = ports;
    addressChanges = new int[nodes.size() + 1];
    for (int to : nodes) {
      link(CLIENTS, to, Plane.CLIENT);
      for (int from : nodes) {
        if (from != to) {
          link(from, to, Plane.BROKER);
          link(from, to, Plane.CONTROLLER);
        }
      }
    }
    writeHostsFiles();
  }

  /// The name by which a node is known on a plane.
  static String hostName(int node, Plane plane) {
    return (plane == Plane.CLIENT ? "broker-" : "node-") + node + DOMAIN;
  }

  static String boundAddress(int node) {
    return "127.1." + node + "." + node;
  }

  private String address(int from, int to) {
    return (from == CLIENTS ? "127.2." + addressChanges[to] : "127.1." + from) + "." + to;
  }

  private void link(int from, int to, Plane plane) {
    links.put(
        new Route(from, to, plane),
        new Link(
            InetAddress.ofLiteral(address(from, to)),
            InetAddress.ofLiteral(boundAddress(to)),
            ports.applyAsInt(to, plane),
            gate(from, to, plane),
            gate(to, from, plane)));
  }

  private Gate gate(int from, int to, Plane plane) {
    return gates.computeIfAbsent(new Route(from, to, plane), _ -> new Gate());
  }

  public Path hostsFile(int endpoint) {
    return directory.resolve("hosts-" + endpoint);
  }

  private void writeHostsFiles() {
    writeHostsFile(CLIENTS);
    nodes.forEach(this::writeHostsFile);
  }

  private void writeHostsFile(int endpoint) {
    try {
      String machine = InetAddress.getLocalHost().getHostName();
      var text = new StringBuilder("127.0.0.1 localhost " + machine + "\n");
      for (int node : nodes) {
        text.append(address(CLIENTS, node) + " " + hostName(node, Plane.CLIENT) + "\n");
        if (endpoint != CLIENTS) {
          text.append(address(endpoint, node) + " " + hostName(node, Plane.BROKER) + "\n");
        }
      }
      Path next = Files.writeString(directory.resolve("hosts.next"), text);
      Files.move(next, hostsFile(endpoint), StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Holds back the requests and responses that one endpoint sends to another on a plane.
  public void cut(int from, int to, Plane plane) {
    at(gates, new Route(from, to, plane)).shut();
  }

  /// Holds back the larger writes to a node, and what follows them on their connections.
  public void dropPacketsAbove(int bytes, int to, Plane plane) {
    gates.forEach((route, gate) -> {
      if (route.to == to && route.plane == plane) {
        gate.limit(bytes);
      }
    });
  }

  /// Silences the established connections on a plane for good, as a firewall does that has lost its
  /// table.
  public void dropConnections(Plane plane) {
    nodes.forEach(node -> linksTo(node, plane).forEach(Link::dropConnections));
  }

  void delay(int from, int to, int delayMs) {
    gates.forEach((route, gate) -> {
      if (route.from == from && route.to == to) {
        gate.delay(delayMs);
      }
    });
  }

  /// Ends all cuts and delays.
  public void heal() {
    gates.values().forEach(Gate::open);
  }

  /// Gives a stopped node another address for clients, under the same name.
  public void changeAddress(int node) {
    addressChanges[node]++;
    link(CLIENTS, node, Plane.CLIENT);
    writeHostsFiles();
  }

  public void accept(int node, Plane plane) {
    linksTo(node, plane).forEach(Link::accept);
  }

  /// Refuses new connections to a node. Open ones stay.
  public void refuse(int node, Plane plane) {
    linksTo(node, plane).forEach(Link::refuse);
  }

  private Stream<Link> linksTo(int node, Plane plane) {
    return links.entrySet().stream()
        .filter(link -> link.getKey().to == node && link.getKey().plane == plane)
        .map(Map.Entry::getValue);
  }

  @Override
  public void close() {
    links.values().forEach(Link::refuse);
    links.values().forEach(Link::reset);
    heal();
  }
}
