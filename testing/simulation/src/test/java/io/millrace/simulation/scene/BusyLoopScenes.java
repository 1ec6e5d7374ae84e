package io.millrace.simulation.scene;

import static io.millrace.simulation.SteadyCluster.SECOND;
import static io.millrace.simulation.scene.Stage.check;

import io.millrace.simulation.SteadyCluster;
import io.millrace.simulation.cluster.SimulatedCluster;
import io.millrace.simulation.cluster.SimulatedNode;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// All connection loops of a node are busy for longer than any timeout between nodes.
public final class BusyLoopScenes {

  private static final long BUSY_NANOS = 6 * SECOND;

  private final SteadyCluster stage;
  private final SimulatedCluster cluster;

  private BusyLoopScenes(String layout) {
    this(layout, Map.of());
  }

  private BusyLoopScenes(String layout, Map<String, String> settings) {
    stage = new SteadyCluster(3, layout, settings).start();
    cluster = stage.cluster;
    stage.makeTopic(3);
    stage.world.runFor(5 * SECOND);
  }

  public static void busyLoopsCauseNoFailover() {
    var scene = new BusyLoopScenes("nodes=3");
    scene.cluster.nodes().forEach(node -> scene.expectNoChange(List.of(node)));
    scene.expectNoChange(scene.cluster.nodes());
  }

  public static void busyLoopsChangeNoIsrAcrossRegions() {
    for (String caching : List.of("false", "true")) {
      var scene = new BusyLoopScenes("nodes=3 regions=3", Map.of("write.caching", caching));
      scene.cluster.nodes().forEach(node -> scene.expectNoChange(List.of(node)));
    }
  }

  public static void busyNodesReplaceAFrozenOne() {
    expectFencing(node -> node.machine().pause(BUSY_NANOS), 5 * SECOND / 2);
  }

  public static void busyNodesReplaceAKilledOne() {
    expectFencing(SimulatedNode::kill, SECOND / 2);
  }

  /// One of the victims is the active controller.
  private static void expectFencing(Consumer<SimulatedNode> fault, long withinNanos) {
    for (int id = 1; id <= 3; id++) {
      var scene = new BusyLoopScenes("nodes=3");
      scene.cluster.nodes().forEach(scene::occupyLoops);
      scene.stage.world.runFor(SECOND);
      fault.accept(scene.cluster.nodes().get(id - 1));
      scene.stage.world.runFor(withinNanos);
      check(scene.cluster.fenced().equals(List.of(id)), "fenced: " + scene.cluster.fenced());
    }
  }

  private void expectNoChange(List<SimulatedNode> busy) {
    int epochs = cluster.reigns();
    busy.forEach(this::occupyLoops);
    for (long nanos = 0; nanos < BUSY_NANOS + 2 * SECOND; nanos += SECOND / 10) {
      stage.world.runFor(SECOND / 10);
      check(cluster.reigns() == epochs, "an election");
      check(cluster.fewestInSync() == 3, "an ISR has shrunk");
    }
  }

  private void occupyLoops(SimulatedNode node) {
    node.machine().occupyLoops(BUSY_NANOS);
  }
}
