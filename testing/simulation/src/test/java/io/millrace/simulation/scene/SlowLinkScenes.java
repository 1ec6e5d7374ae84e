package io.millrace.simulation.scene;

import static io.millrace.simulation.SteadyCluster.SECOND;

import io.millrace.simulation.SteadyCluster;
import io.millrace.simulation.cluster.SimulatedNode;
import java.util.Map;

/// Every link takes up to 500 ms one way, the most for which the default timers are meant.
public final class SlowLinkScenes {

  private SlowLinkScenes() {}

  /// The round trip exceeds the default timeout of a vote request. Unlike a fetch, a vote has no
  /// allowance for latency spikes, so only the measured round trip extends its timeout.
  public static void theControllersElectALeaderAfterEachCrash() {
    var stage = new SteadyCluster(1, 3, Map.of());
    stage.world.network().everyLink(link -> link.latency(SECOND * 9 / 20, SECOND / 2));
    stage.start();

    for (SimulatedNode node : stage.cluster.nodes()) {
      node.kill();
      stage.await(node.name() + " is fenced", () -> stage.cluster.fenced().contains(node.id()));
      node.start();
      stage.await(node.name() + " serves again", stage.cluster::allReady);
    }
  }
}
