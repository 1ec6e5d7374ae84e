package io.millrace.acceptance.chaos;

import static io.millrace.acceptance.chaos.LinkProxies.boundAddress;
import static io.millrace.acceptance.chaos.LinkProxies.hostName;
import static java.util.stream.Collectors.joining;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Millrace;
import io.millrace.acceptance.harness.NodeProcess;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Software;
import io.millrace.acceptance.harness.TestCluster;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;

/// A [TestCluster] behind [LinkProxies]. It sets roles and addresses, and what Kafka needs to run
/// on fewer than three brokers. Each broker also has the listener `DIRECT`, without a proxy.
public final class ProxiedCluster implements AutoCloseable {
  private static final String DIRECT = "DIRECT";
  private static final Duration START_TIMEOUT = Duration.ofMinutes(5);
  private static final Duration PROBE_INTERVAL = Duration.ofMillis(500);

  /// As in Kubernetes, a node that has not stopped after this time is killed.
  private static final Duration GRACE_PERIOD = Duration.ofSeconds(30);

  private final TestCluster cluster = new TestCluster();
  private final Map<Integer, String> earlierOutput = new TreeMap<>();
  private final Topology topology;
  private final Software software;
  private final LinkProxies network;

  /// Configures the nodes, and starts none.
  public ProxiedCluster(Topology topology, Software software) {
    this.topology = topology;
    this.software = software;
    topology.nodes().forEach(this::add);
    cluster.staticQuorum(Plane.CONTROLLER.listener());
    cluster.with("inter.broker.listener.name=" + Plane.BROKER.listener());
    clientProtocol("PLAINTEXT");
    int brokers = topology.brokers().size();
    if (brokers < 3) {
      cluster.with("offsets.topic.replication.factor=" + brokers);
      cluster.with("transaction.state.log.replication.factor=" + brokers);
      cluster.with("transaction.state.log.min.isr=1");
    }
    network =
        new LinkProxies(
            cluster.directory(), topology.nodes(), (id, plane) -> node(id).port(plane.listener()));
  }

  private void add(int id) {
    NodeProcess node = cluster.add(id).host(hostName(id, Plane.BROKER));
    List<String> roles = new ArrayList<>();
    List<String> listeners = new ArrayList<>();
    if (topology.isBroker(id)) {
      roles.add("broker");
      String internal = Plane.BROKER.listener() + "://" + node.address(Plane.BROKER.listener());
      String direct = DIRECT + "://" + directAddress(id);
      String external = Plane.CLIENT.listener() + "://";
      node.with("advertised.listeners", internal + "," + direct + "," + external + address(id));
      listeners.addAll(List.of(internal, direct, external + node.address(Plane.CLIENT.listener())));
      if (topology.racks()) {
        node.with("broker.rack", "rack-" + id);
      }
    }
    if (topology.isController(id)) {
      roles.add("controller");
      String name = Plane.CONTROLLER.listener();
      listeners.add(name + "://" + node.address(name));
    }
    node.with("process.roles", String.join(",", roles));
    node.with("listeners", String.join(",", listeners));
  }

  /// Sets the security protocol of the clients' listener.
  public void clientProtocol(String protocol) {
    cluster.with(
        "listener.security.protocol.map="
            + "INTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT,DIRECT:PLAINTEXT,EXTERNAL:"
            + protocol);
  }

  /// Adds the lines of a properties file to all nodes.
  public void with(String lines) {
    cluster.with(lines);
  }

  /// The brokers' names, for clients that use the hosts file of [LinkProxies#CLIENTS].
  public String bootstrap() {
    return topology.brokers().stream().map(this::address).collect(joining(","));
  }

  private String address(int id) {
    return hostName(id, Plane.CLIENT) + ":" + node(id).port(Plane.CLIENT.listener());
  }

  public String directBootstrap() {
    return topology.brokers().stream().map(this::directAddress).collect(joining(","));
  }

  String directAddress(int id) {
    return boundAddress(id) + ":" + node(id).port(DIRECT);
  }

  /// Starts a node, and does not wait.
  public void start(int id) {
    for (Plane plane : Plane.values()) {
      network.accept(id, plane);
    }
    String hosts = "-Djdk.net.hosts.file=" + network.hostsFile(id);
    node(id).wrappedBy(it -> it.with("JAVA_TOOL_OPTIONS", hosts)).start(software);
  }

  /// Waits until a broker responds to requests, or a controller accepts connections.
  public void awaitServing(int id) {
    Await.until(
        "node " + id + " serves",
        START_TIMEOUT,
        PROBE_INTERVAL,
        () -> {
          requireAlive(id);
          probe(id);
          return true;
        },
        serves -> serves);
  }

  private void probe(int id) throws Exception {
    if (topology.isBroker(id)) {
      connect(id, DIRECT);
      try (Admin admin = Millrace.admin(directAddress(id))) {
        admin.describeCluster().nodes().get();
      }
    } else {
      connect(id, Plane.CONTROLLER.listener());
    }
  }

  private void connect(int id, String listener) throws IOException {
    new Socket(boundAddress(id), node(id).port(listener)).close();
  }

  public void requireAlive(int id) {
    if (!node(id).isAlive()) {
      List<String> lines = node(id).output().lines().toList();
      List<String> tail = lines.subList(Math.max(0, lines.size() - 30), lines.size());
      throw new AssertionError("node " + id + " has exited:\n" + String.join("\n", tail));
    }
  }

  /// Sends SIGTERM to all these nodes at once, and waits for their exit.
  public void stop(List<Integer> ids) {
    ids.forEach(id -> node(id).running().handle().destroy());
    long deadline = System.nanoTime() + GRACE_PERIOD.toNanos();
    Await.untilTrue(
        "the nodes have stopped",
        () -> {
          ids.stream().filter(id -> !node(id).isAlive()).forEach(this::refuse);
          return ids.stream().noneMatch(id -> node(id).isAlive())
              || System.nanoTime() - deadline > 0;
        });
    ids.forEach(this::kill);
  }

  public void kill(int id) {
    refuse(id);
    earlierOutput.put(id, output(id));
    node(id).kill();
  }

  private void refuse(int id) {
    for (Plane plane : Plane.values()) {
      network.refuse(id, plane);
    }
  }

  /// Sends a signal, such as `STOP`, to all these nodes at once.
  public void signal(String name, List<Integer> ids) {
    List<String> words = new ArrayList<>(List.of("-" + name));
    ids.forEach(id -> words.add(Long.toString(node(id).running().handle().pid())));
    Program.ofSystem("kill", "procps", words.toArray(String[]::new)).run().expectSuccess();
  }

  /// The output of all of a node's processes.
  public String output(int id) {
    return earlierOutput.getOrDefault(id, "") + node(id).output();
  }

  NodeProcess node(int id) {
    return cluster.node(id);
  }

  public LinkProxies network() {
    return network;
  }

  public Path directory() {
    return cluster.directory();
  }

  @Override
  public void close() {
    network.close();
    cluster.close();
  }
}
