package io.millrace.simulation;

import static io.millrace.simulation.SteadyCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.virtual.VirtualNode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Counts the events that a cluster without clients handles for each broker: at its start, when
/// idle, and when one of three racks fails. Each broker has six replicas.
@ExtendWith(InRunLoader.class)
class ControlPlaneWorkTest {
  private static final int SMALL = 12;
  private static final int LARGE = Integer.getInteger("simulation.nodes", 36);

  private final Map<String, Long> events = new TreeMap<>();

  @Test
  void theWorkPerBrokerGrowsMoreSlowlyThanTheCluster() {
    Map<String, Long> small = count(SMALL);
    Map<String, Long> large = count(LARGE);
    System.out.printf("events per broker: %d nodes %s, %d nodes %s%n", SMALL, small, LARGE, large);
    small.forEach((phase, count) ->
        assertThat(large.get(phase)).as(phase).isLessThanOrEqualTo(count * LARGE / SMALL * 2 / 3));
  }

  private Map<String, Long> count(int nodes) {
    var stage = new SteadyCluster(1, nodes, Map.of("balancer.mode", "repair"));
    List<SimulatedNode> all = stage.cluster.nodes();
    all.forEach(node -> node.configure(Map.of("broker.rack", "rack-" + node.id() % 3)));
    stage.world.afterEvent(() -> {
      if (stage.world.lastRan() instanceof VirtualNode ran) {
        events.merge(ran.name(), 1L, Long::sum);
      }
    });
    Map<String, Long> counts = new LinkedHashMap<>();
    measure(counts, "start", all, stage::start);
    stage.makeTopic(2 * nodes);
    stage.world.runFor(3 * SECOND);
    measure(counts, "idle", all, () -> stage.world.runFor(4 * SECOND));
    List<SimulatedNode> rack = all.stream().filter(node -> node.id() % 3 == 0).toList();
    rack.forEach(SimulatedNode::kill);
    measure(counts, "rack failure", all, () -> stage.world.runFor(4 * SECOND));
    assertThat(stage.cluster.fenced()).isEqualTo(rack.stream().map(SimulatedNode::id).toList());
    all.stream().filter(SimulatedNode::isUp).forEach(SimulatedNode::kill);
    return counts;
  }

  /// The busiest node is the active controller.
  private void measure(
      Map<String, Long> counts, String phase, List<SimulatedNode> nodes, Runnable work) {
    events.clear();
    work.run();
    var totals =
        nodes.stream().mapToLong(node -> events.getOrDefault(node.name(), 0L)).summaryStatistics();
    counts.put(phase, totals.getSum() / nodes.size());
    counts.put(phase + " at the controller", totals.getMax() / nodes.size());
  }
}
