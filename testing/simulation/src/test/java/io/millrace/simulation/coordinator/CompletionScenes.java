package io.millrace.simulation.coordinator;

import static io.millrace.simulation.coordinator.CoordinatorCluster.DATA;
import static io.millrace.simulation.coordinator.CoordinatorCluster.replica;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.simulation.SteadyCluster;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.cluster.SimulatedNode;
import java.util.Map;
import org.apache.kafka.common.protocol.ApiKeys;

/// Errors between the decision of a transaction and its completion.
public final class CompletionScenes {
  private CompletionScenes() {}

  /// The storage error appears as NOT_COORDINATOR, although the shard does not move.
  public static void aCommitCompletesAfterTheDiskWasFull() {
    var cluster = new CoordinatorCluster(1, Map.of("metadata.max.idle.interval.ms", "0"));
    SimulatedNode node = cluster.nodes().getFirst();
    var commit = cluster.beginTransaction("id");
    ClusterClient client = cluster.connect(node);
    client.loop().execute(() -> client.toAny(ApiKeys.END_TXN, commit, _ -> {}));
    cluster.stage.world.runUntil(
        () -> replica(node, DATA).logEndOffset() == 2, SteadyCluster.SECOND);
    node.machine().disk().faults().capacity(1);
    cluster.pass(2);
    assertThat(cluster.transactionState("id")).isEqualTo("PrepareCommit");

    node.machine().disk().faults().capacity(Long.MAX_VALUE);
    cluster.pass(3);
    assertThat(cluster.transactionState("id")).isEqualTo("CompleteCommit");
  }
}
