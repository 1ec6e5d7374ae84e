package io.millrace.simulation.scene;

import static io.millrace.simulation.SteadyCluster.SECOND;
import static io.millrace.simulation.scene.Stage.check;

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

  /// Kafka's fetches time out after 2 s, so its quorum keeps its leader too.
  public static void aJumpOfTheRoundTripCausesNoElection() {
    var stage = new SteadyCluster(1, 3, Map.of()).start();
    int reigns = stage.cluster.reigns();
    for (int phase = 0; phase < 8; phase++) {
      stage.world.runFor(15 * SECOND + phase * SECOND / 16);

      stage.world.network().everyLink(link -> link.latency(SECOND * 2 / 5, SECOND * 9 / 20));
      stage.world.runFor(5 * SECOND);

      check(stage.cluster.reigns() == reigns, "an election in round " + phase);
      stage.world.network().calm();
    }
  }
}
