package io.millrace.simulation;

import static io.millrace.simulation.SteadyCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.simulation.cluster.SimulatedNode;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// The controller's event queue stands still for 15 seconds.
@ExtendWith(InRunLoader.class)
class SlowControllerTest {
  private SteadyCluster stage;

  @Test
  void noBrokerIsFencedEvenIfItsHeartbeatsAreLate() {
    start();
    int elections = stage.cluster.reigns();
    stage.cluster.stallControllers(15 * SECOND);
    stage.world.runFor(11 * SECOND);
    broker().machine().pause(6 * SECOND);
    for (int i = 0; i < 200; i++) {
      stage.world.runFor(SECOND / 10);
      assertThat(stage.cluster.fenced()).isEmpty();
    }
    assertThat(stage.cluster.reigns()).isEqualTo(elections);

    broker().machine().pause(6 * SECOND);
    stage.world.runFor(4 * SECOND);
    assertThat(stage.cluster.fenced())
        .as("short sessions apply again")
        .containsExactly(broker().id());
  }

  @Test
  void aSilentBrokerIsFencedNoLaterThanInKafka() {
    start();
    stage.cluster.stallControllers(15 * SECOND);
    stage.world.runFor(5 * SECOND);
    broker().machine().pause(60 * SECOND);
    stage.world.runFor(11 * SECOND);
    assertThat(stage.cluster.fenced()).containsExactly(broker().id());
  }

  private void start() {
    stage = new SteadyCluster(1, 6, Map.of()).start();
    stage.makeTopic(6);
    stage.world.runFor(5 * SECOND);
  }

  /// Not a voter.
  private SimulatedNode broker() {
    return stage.cluster.nodes().getLast();
  }
}
