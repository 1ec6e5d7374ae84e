package io.millrace.simulation;

import static io.millrace.simulation.SteadyCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.server.NodeAssembly;
import io.millrace.simulation.client.producer.SteadyClient;
import io.millrace.simulation.cluster.SimulatedCluster;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.virtual.VirtualWorld;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.metadata.BrokerRegistration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// How long producers wait while each of three nodes in turn is stopped or killed and started
/// again, how long a node takes to stop, and when the metadata has changed after it (it left, or
/// was fenced), in virtual time: what is left are the waits of the design, messages and timers,
/// without the machine's.
///
/// One of the three is the active controller, too.
@ExtendWith(InRunLoader.class)
class HandoverTest {

  private static final long CALM_NANOS = SECOND;
  private static final int PARTITIONS = 3;
  private static final int CLIENT_PATIENCE_MS = 3_000;

  private SimulatedCluster cluster;

  @ParameterizedTest
  @CsvSource({"true, 20, 700", "false, 100, 20"})
  void aStoppedOrKilledNodeCausesABoundedPause(boolean cleanly, long maxGapMs, long maxStopMs) {
    SteadyCluster stage = new SteadyCluster(1, 3, Map.of()).start();
    VirtualWorld world = stage.world;
    cluster = stage.cluster;
    stage.serve(PARTITIONS, CLIENT_PATIENCE_MS);
    world.runFor(CALM_NANOS);
    stage.clients.forEach(SteadyClient::forgetGaps);
    for (SimulatedNode node : cluster.nodes()) {
      long began = world.nanos();
      if (cleanly) {
        node.stop();
      } else {
        node.kill();
      }
      stage.await("its end", () -> !node.isUp());
      assertThat((world.nanos() - began) / 1_000_000)
          .as("ms to stop")
          .isLessThanOrEqualTo(maxStopMs);
      stage.await("the others know", () -> isOutForAll(node.id()));
      assertThat((world.nanos() - began) / 1_000_000)
          .as("ms to be fenced")
          .isLessThanOrEqualTo(600);
      world.runFor(CALM_NANOS);

      node.start();
      stage.await("all are whole", cluster::isWhole);
      world.runFor(CALM_NANOS);
      assertThat(stage.longestGapMs())
          .as(() -> stage.clients.stream().map(SteadyClient::story).toList().toString())
          .isBetween(10L, maxGapMs);
    }
  }

  /// Whether every other node's image shows this one fenced, or on its way out.
  private boolean isOutForAll(int id) {
    return cluster.nodes().stream()
        .filter(node -> node.id() != id)
        .map(SimulatedNode::assembly)
        .filter(Objects::nonNull)
        .map(NodeAssembly::image)
        .allMatch(image -> image != null && isOut(image.cluster().broker(id)));
  }

  private static boolean isOut(@Nullable BrokerRegistration broker) {
    return broker != null && (broker.fenced() || broker.inControlledShutdown());
  }
}
