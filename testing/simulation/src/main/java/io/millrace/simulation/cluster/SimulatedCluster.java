package io.millrace.simulation.cluster;

import io.millrace.runtime.EventLoop;
import io.millrace.server.FormatOptions;
import io.millrace.simulation.audit.Timeline;
import io.millrace.simulation.client.SignIn;
import io.millrace.simulation.client.rights.AppliedRights;
import io.millrace.simulation.rewrite.Deterministic;
import io.millrace.simulation.scenario.Durability;
import io.millrace.simulation.scenario.FaultKind;
import io.millrace.simulation.scenario.FaultLog;
import io.millrace.simulation.scenario.Scenario;
import io.millrace.simulation.scenario.Workload;
import io.millrace.virtual.VirtualWorld;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;

/// Nodes that form one cluster, each broker and controller, as `millrace cluster start` makes them,
/// and brokers that join it later.
public final class SimulatedCluster {

  public static final String CLIENTS = "clients";

  /// Of a disk that turns. While a sync takes long, much is appended.
  private static final long SLOW_SYNC_NANOS = 8_000_000;

  /// Shorter than the longest ordinary faults, so that those cause repairs too.
  public static final int REPAIR_AFTER_MS = 5_000;

  public static final int BROKER_PORT = 9092;
  public static final int CONTROLLER_PORT = 9093;

  private final String clusterName;
  private final VirtualWorld world;
  private final Scenario scenario;
  private final Timeline timeline;
  private final SimulatedNode.Misfortune misfortune;
  private final Map<String, String> more;
  private final Map<String, String> directories;
  private final List<SimulatedNode> nodes = new ArrayList<>();
  private final FaultLog faultLog = new FaultLog();
  private final WriteCaching writeCaching = new WriteCaching(faultLog);
  private final Map<String, EventLoop> controllerQueues = new TreeMap<>();
  private Consumer<SimulatedNode> onLeaving = _ -> {};
  private int lastId;

  public SimulatedCluster(
      VirtualWorld world,
      Scenario scenario,
      Timeline timeline,
      SimulatedNode.Misfortune misfortune) {
    this(world, scenario, timeline, misfortune, Map.of());
  }

  /// @param more properties of every node
  public SimulatedCluster(
      VirtualWorld world,
      Scenario scenario,
      Timeline timeline,
      SimulatedNode.Misfortune misfortune,
      Map<String, String> more) {
    this(world, scenario, timeline, misfortune, more, "");
  }

  /// One of several clusters in a world. All must be constructed before the first node starts.
  ///
  /// @param name determines the host names and the cluster id; empty for a single cluster
  public SimulatedCluster(
      VirtualWorld world,
      Scenario scenario,
      Timeline timeline,
      SimulatedNode.Misfortune misfortune,
      Map<String, String> more,
      String name) {
    this.clusterName = name;
    this.world = world;
    this.scenario = scenario;
    this.timeline = timeline;
    this.misfortune = misfortune;
    this.more = new TreeMap<>(more);
    this.directories = directories(world.seed(), scenario);
    if (world.seed() % 2 == 1 && !scenario.hasDefaultTimers()) {
      // Only what lies behind the active segment is compacted.
      this.more.putIfAbsent("log.roll.ms", "3000");
    }
    Deterministic.begin(
        world.seed(),
        world.clock(),
        () -> {
          var running = world.running();
          if (running == null) {
            throw new IllegalStateException("an event queue is made outside a node's step");
          }
          EventLoop queue = running.dedicatedLoop("controller-events");
          controllerQueues.put(running.name(), queue);
          return queue;
        },
        world::letGo);
    FormatOptions format = format(scenario.voters());
    while (lastId < scenario.voters()) {
      add(properties(++lastId), format);
    }
    while (lastId < scenario.nodes()) {
      addBroker();
    }
    world.node(CLIENTS);
  }

  private SimulatedNode add(Map<String, String> properties, FormatOptions format) {
    properties.putAll(more);
    if (more.containsKey("tier.store") && world.seed() % 6 == 5) {
      // Kafka's default: a new replica copies the leader's whole local log.
      properties.putIfAbsent("follower.fetch.last.tiered.offset.enable", "false");
    }
    SimulatedNode node =
        new SimulatedNode(world, name(lastId), lastId, properties, format, timeline, misfortune);
    nodes.add(node);
    if (scenario.spansRegions()) {
      separateRegions(node);
    }
    if (!hasQuickDisks()) {
      node.syncNanos(SLOW_SYNC_NANOS);
    }
    if (world.seed() % 7 == 0) {
      // As on a node with thousands of logs, or with hundreds, which spreads its syncs if it can.
      node.machine().disk().faults().syncsVolumeFrom(world.seed() % 2 == 0 ? 3 : 12);
    }
    return node;
  }

  /// Round trips of 10 to 120 ms by seed, so that several fetch responses are in flight.
  private void separateRegions(SimulatedNode added) {
    long[] oneWayMs = {5, 60, 20};
    long nanos = oneWayMs[Math.floorMod(world.seed(), oneWayMs.length)] * 1_000_000L;
    for (SimulatedNode other : nodes) {
      if (!scenario.regionOf(other.id()).equals(scenario.regionOf(added.id()))) {
        world.network().link(added.name(), other.name()).distance(nanos).minWindow(1 << 20);
        world.network().link(other.name(), added.name()).distance(nanos).minWindow(1 << 20);
      }
    }
  }

  /// Makes one more node, a broker and no controller, under an id that nobody had.
  public SimulatedNode addBroker() {
    Map<String, String> properties = properties(++lastId);
    properties.put("process.roles", "broker");
    properties.put("listeners", "PLAINTEXT://" + name(lastId) + ":" + BROKER_PORT);
    properties.put("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT");
    if (authenticates()) {
      properties.putAll(ClientRights.settings(name(lastId), false));
    }
    return add(properties, new FormatOptions(clusterId(), null, true, Map.of(), null));
  }

  public void beforeForgetting(Consumer<SimulatedNode> observer) {
    onLeaving = onLeaving.andThen(observer);
  }

  /// It does not belong to the cluster any more.
  public void forget(SimulatedNode node) {
    onLeaving.accept(node);
    nodes.remove(node);
  }

  /// Whether nobody waits long for a sync. Every other pair of seeds with fsync and faults has slow
  /// disks.
  public boolean hasQuickDisks() {
    return scenario.durability() == Durability.PAGE_CACHE
        || scenario.faults().isEmpty()
        || Math.floorMod(world.seed() / 2, 2) == 0;
  }

  /// Whether it is part of a program with shared topics, or of a scene with links.
  public boolean hasSharedTopics() {
    return !clusterName.isEmpty();
  }

  private boolean authenticates() {
    return scenario.hasRights() || more.containsKey(SignIn.TOKEN_SECRET);
  }

  /// The machine of a broker.
  public String host(int broker) {
    return name(broker);
  }

  private String name(int id) {
    return (clusterName.isEmpty() ? "n" : clusterName) + id;
  }

  private FormatOptions format(int count) {
    String voters =
        IntStream.rangeClosed(1, count)
            .mapToObj(id ->
                String.format(
                    "%d@%s:%d:%s",
                    id, name(id), CONTROLLER_PORT, new Uuid(0x4d696c6c72616365L, id)))
            .collect(Collectors.joining(","));
    return new FormatOptions(clusterId(), voters, false, Map.of(), null);
  }

  public String clusterId() {
    return new Uuid(0x4d696c6c72616365L + clusterName.hashCode(), 0).toString();
  }

  /// One log directory, or two where one may die or replicas move: the metadata log in the first of
  /// them, or in a place of its own. Of the runs in which much else happens one in four has a
  /// single one, too.
  private static Map<String, String> directories(long seed, Scenario scenario) {
    long choice = Math.floorMod(seed / 2, 4);
    boolean much = scenario.faults().size() > 3;
    String first = SimulatedNode.METADATA_DIRECTORY.toString();
    boolean two =
        scenario.possibleFaults().contains(FaultKind.DEAD_DIRECTORY)
            || scenario.possibleFaults().contains(FaultKind.ABSENT_DIRECTORY)
            || scenario.possibleFaults().stream().anyMatch(FaultKind::isIncident);
    if (!two || (much && choice == 0)) {
      return Map.of("log.dirs", first);
    }
    return choice == 1
        ? Map.of("log.dirs", "/data1,/data2", "metadata.log.dir", first)
        : Map.of("log.dirs", first + ",/data1");
  }

  private Map<String, String> properties(int id) {
    Map<String, String> properties = new TreeMap<>();
    String host = name(id);
    properties.put("node.id", Integer.toString(id));
    properties.put("process.roles", "broker,controller");
    properties.put(
        "listeners",
        String.format(
            "PLAINTEXT://%s:%d,CONTROLLER://%s:%d", host, BROKER_PORT, host, CONTROLLER_PORT));
    properties.put("controller.listener.names", "CONTROLLER");
    properties.put(
        "controller.quorum.bootstrap.servers",
        IntStream.rangeClosed(1, scenario.voters())
            .mapToObj(node -> name(node) + ":" + CONTROLLER_PORT)
            .collect(Collectors.joining(",")));
    properties.putAll(directories);
    String replicas = Integer.toString(scenario.replicas());
    String minInSync = Integer.toString(scenario.minInSyncReplicas());
    properties.put("default.replication.factor", replicas);
    properties.put("min.insync.replicas", minInSync);
    if (scenario.spansRegions()) {
      properties.put("broker.rack", scenario.regionOf(id));
      properties.put("min.insync.racks", Integer.toString(scenario.minInSyncRacks()));
    }
    if (scenario.repairs()) {
      properties.put("balancer.mode", "repair");
      properties.put("balancer.repair.after.ms", Integer.toString(REPAIR_AFTER_MS));
      if (!scenario.rackOf(id).isEmpty()) {
        properties.put("broker.rack", scenario.rackOf(id));
      }
    }
    properties.put("offsets.topic.replication.factor", replicas);
    properties.put("offsets.topic.num.partitions", "3");
    properties.put("transaction.state.log.replication.factor", replicas);
    properties.put("transaction.state.log.min.isr", minInSync);
    properties.put("transaction.state.log.num.partitions", "3");
    properties.put("share.coordinator.state.topic.num.partitions", "3");
    // Otherwise these would grow onto the brokers that a scene or an incident adds.
    properties.put("share.coordinator.state.topic.replication.factor", replicas);
    if (more.containsKey("tier.store")) {
      properties.put("rlmm.config.remote.log.metadata.topic.replication.factor", replicas);
    }
    if (!scenario.hasDefaultTimers()) {
      properties.put("transaction.abort.timed.out.transaction.cleanup.interval.ms", "1000");
      properties.put("log.cleaner.backoff.ms", "300");
      properties.put("log.cleaner.min.cleanable.ratio", "0.3");
      properties.put("leader.return.delay.ms", "0");
      properties.put("group.initial.rebalance.delay.ms", "200");
      properties.put("group.min.session.timeout.ms", "1000");
      properties.put("group.consumer.min.session.timeout.ms", "1000");
      properties.put("group.consumer.session.timeout.ms", "3000");
      properties.put("group.consumer.min.heartbeat.interval.ms", "200");
      properties.put("group.consumer.heartbeat.interval.ms", "400");
    }
    properties.put("auto.create.topics.enable", "false");
    if (!hasSharedTopics()) {
      // The leak checks expect deleted files and objects to vanish within the run.
      properties.put("trash.retention.ms", "0");
    }
    properties.put("controlled.shutdown.max.retries", "2");
    if (scenario.possibleFaults().stream().anyMatch(FaultKind::isSilent)) {
      properties.put("log.scrub.interval.ms", "2000");
      properties.put("log.scrub.bytes.per.second", "100000000");
    }
    if (scenario.possibleFaults().stream().anyMatch(FaultKind::isIncident)) {
      properties.put("log.roll.ms", "1000");
    }
    if (!Collections.disjoint(
        scenario.possibleFaults(),
        List.of(FaultKind.WRONG_CLOCK, FaultKind.COORDINATOR_CLOCK, FaultKind.SUSPEND))) {
      properties.put("log.initial.task.delay.ms", "0");
      properties.put("log.retention.check.interval.ms", "500");
      // A group that expires before its first commit repeats generations, which these clients
      // reject.
      if (Collections.disjoint(
          scenario.workloads(),
          List.of(Workload.CLASSIC_GROUP, Workload.CONSUMER_GROUP, Workload.TRANSACTIONS))) {
        properties.put("offsets.retention.check.interval.ms", "500");
      }
      properties.put("producer.id.expiration.check.interval.ms", "500");
      properties.put("transaction.remove.expired.transaction.cleanup.interval.ms", "500");
      // By default, a broker whose clock is behind rejects all records, as Kafka does.
      properties.put("log.message.timestamp.after.max.ms", Long.toString(Long.MAX_VALUE));
    }
    if (scenario.durability() == Durability.PAGE_CACHE) {
      properties.put(WriteCaching.SETTING, "true");
    }
    // Rings that are reused every few syncs, or hardly ever; and none.
    int[] journalKib = {256, 64, 1024, 64, 0};
    int kib = journalKib[Math.floorMod(world.seed(), journalKib.length)];
    properties.put("log.journal.bytes", Integer.toString(kib << 10));
    if (authenticates()) {
      properties.putAll(ClientRights.settings(host, true));
    }
    return properties;
  }

  /// All that belong to it now: first those that formed it, by id.
  public List<SimulatedNode> nodes() {
    return nodes;
  }

  /// How many formed it.
  public int size() {
    return scenario.nodes();
  }

  /// `host:port` of every broker listener.
  public List<String> bootstrap() {
    return nodes.stream().map(this::address).toList();
  }

  /// `host:port` of every listener where clients sign in.
  public List<String> signInListeners() {
    return nodes.stream().map(node -> node.name() + ":" + SignIn.PORT).toList();
  }

  /// What the brokers know of a client's rights.
  public AppliedRights rightsOf(String client) {
    return new ClientRights(nodes, client);
  }

  public FaultLog faultLog() {
    return faultLog;
  }

  public WriteCaching writeCaching() {
    return writeCaching;
  }

  /// Stops the event queues of the controllers for a while. Only in a world with one cluster.
  public void stallControllers(long nanos) {
    controllerQueues.forEach((host, queue) -> world.node(host).occupy(queue, nanos));
  }

  public void startAll() {
    nodes.forEach(SimulatedNode::start);
  }

  /// Whether all serve, and every partition has a leader and a full ISR.
  public boolean isWhole() {
    return ReplicaStates.whole(nodes);
  }

  /// A partition that is not whole, for people.
  public @Nullable String offender() {
    return ReplicaStates.offender(nodes);
  }

  /// How many partitions the node leads, as the newest image has it.
  public int leads(SimulatedNode node) {
    return ReplicaStates.leads(nodes, node.id());
  }

  /// How many replicas the node holds, as the newest image has it.
  public int holds(SimulatedNode node) {
    return ReplicaStates.holds(nodes, node.id());
  }

  /// How many partitions are being moved, as the newest image has it.
  public int moving() {
    return ReplicaStates.moving(nodes);
  }

  /// The size of the smallest ISR, as the newest image has it.
  public int fewestInSync() {
    return ReplicaStates.fewestInSync(nodes);
  }

  /// The sum of the epochs of all partitions and of the quorum, which each election raises.
  public int reigns() {
    return ReplicaStates.reigns(nodes);
  }

  /// The brokers that are fenced, as the newest image has it.
  public List<Integer> fenced() {
    return ReplicaStates.fenced(nodes);
  }

  /// Whether every partition has a leader.
  public boolean isLed() {
    return ReplicaStates.led(nodes);
  }

  public boolean allReady() {
    return nodes.stream().allMatch(SimulatedNode::isReady);
  }

  /// The broker listener of a node.
  public String address(SimulatedNode node) {
    return node.name() + ":" + BROKER_PORT;
  }

  /// The newest image of any node, null while none runs.
  public @Nullable MetadataImage image() {
    return ReplicaStates.newest(nodes);
  }

  /// The machine's name for a fault's index; one behind the last of those that formed the cluster
  /// means the clients.
  public String machine(int index) {
    return index < scenario.nodes() ? nodes.get(index).name() : CLIENTS;
  }

  /// The machines of all nodes, and at the end the clients'.
  public List<String> machines() {
    List<String> machines = new ArrayList<>();
    nodes.forEach(node -> machines.add(node.name()));
    machines.add(CLIENTS);
    return machines;
  }

  @Override
  public String toString() {
    return nodes.toString();
  }
}
