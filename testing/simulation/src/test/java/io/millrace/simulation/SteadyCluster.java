package io.millrace.simulation;

import io.millrace.simulation.audit.Progress;
import io.millrace.simulation.audit.Timeline;
import io.millrace.simulation.client.admin.TopicSetUp;
import io.millrace.simulation.client.producer.SteadyClient;
import io.millrace.simulation.cluster.SimulatedCluster;
import io.millrace.simulation.scenario.Scenario;
import io.millrace.virtual.VirtualNode;
import io.millrace.virtual.VirtualWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/// A cluster to which nothing happens but what a run does to it on purpose, and a topic with three
/// replicas, with a steady client a partition where one is wanted.
public final class SteadyCluster {

  public static final long SECOND = 1_000_000_000L;

  private static final long PATIENCE_NANOS = 120 * SECOND;
  private static final long STEP_NANOS = SECOND / 100;
  private static final int REPLICAS = 3;
  public static final String TOPIC = "orders";

  public final VirtualWorld world;
  public final SimulatedCluster cluster;
  public final List<SteadyClient> clients = new ArrayList<>();

  /// @param properties of every node, beside those of any cluster
  public SteadyCluster(long seed, int nodes, Map<String, String> properties) {
    this(seed, "nodes=" + nodes, properties);
  }

  /// @param layout nodes and regions, as [Scenario#parse] takes them
  public SteadyCluster(long seed, String layout, Map<String, String> properties) {
    world = VirtualWorld.builder(seed).loops(2).build();
    cluster =
        new SimulatedCluster(
            world,
            Scenario.parse(layout + " faults=none"),
            new Timeline(world::nanos),
            _ -> false,
            properties);
  }

  /// Makes the topic.
  ///
  /// @return the clients' machine
  public VirtualNode makeTopic(int partitions) {
    VirtualNode machine = world.node(SimulatedCluster.CLIENTS);
    TopicSetUp topic =
        new TopicSetUp(
            machine,
            cluster.bootstrap(),
            TOPIC,
            partitions,
            Math.min(REPLICAS, cluster.nodes().size()));
    topic.start();
    await("the topic", topic::isDone);
    return machine;
  }

  /// Makes the topic and starts the clients.
  ///
  /// @param patienceMs of a client with a connection that does not answer
  public void serve(int partitions, int patienceMs) {
    VirtualNode machine = makeTopic(partitions);
    for (int i = 0; i < partitions; i++) {
      SteadyClient client = new SteadyClient(machine, cluster.bootstrap(), TOPIC, i, patienceMs);
      client.idempotent();
      clients.add(client);
      client.start();
    }
  }

  public void await(String what, BooleanSupplier condition) {
    long end = world.nanos() + PATIENCE_NANOS;
    while (!condition.getAsBoolean()) {
      if (world.nanos() >= end) {
        throw Progress.missed("waited in vain for: " + what);
      }
      world.runFor(STEP_NANOS);
    }
  }

  /// Starts all nodes, and waits until they serve.
  public SteadyCluster start() {
    cluster.startAll();
    await("the cluster forms", cluster::allReady);
    return this;
  }

  /// The longest time between two acknowledgements of any client.
  public long longestGapMs() {
    return clients.stream().mapToLong(SteadyClient::longestGap).max().orElseThrow() / 1_000_000;
  }
}
