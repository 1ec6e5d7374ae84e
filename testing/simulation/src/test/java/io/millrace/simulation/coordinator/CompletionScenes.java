package io.millrace.simulation.coordinator;

import static io.millrace.simulation.coordinator.CoordinatorCluster.DATA;
import static io.millrace.simulation.coordinator.CoordinatorCluster.TRANSACTIONS;
import static io.millrace.simulation.coordinator.CoordinatorCluster.replica;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.simulation.SteadyCluster;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.cluster.SimulatedNode;
import java.util.Map;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// Errors between the decision of a transaction and its completion.
public final class CompletionScenes {
  private CompletionScenes() {}

  /// The transaction begins at the new coordinator, and the client sends its commit to the old one.
  public static void aReplacedCoordinatorDoesNotFailACommit() {
    // Otherwise the old coordinator detects its isolation, and disconnects the client instead.
    var cluster = new CoordinatorCluster(3, Map.of("metadata.max.idle.interval.ms", "0"));
    SimulatedNode old = cluster.leader(TRANSACTIONS);
    assertThat(cluster.end(old, cluster.beginTransaction("id"))).isEqualTo(Errors.NONE);
    cluster.pass(1);
    cluster.isolate(old);
    cluster.pass(5);
    assertThat(replica(old, TRANSACTIONS).isLeader()).isTrue();

    var commit = cluster.beginTransaction("id");

    assertThat(cluster.end(old, commit).exception()).isInstanceOf(RetriableException.class);
    assertThat(cluster.end(cluster.leader(TRANSACTIONS), commit)).isEqualTo(Errors.NONE);
  }

  /// The markers are committed, and the completion record still waits for the producer.
  public static void aNewCoordinatorWritesADeferredCompletion() {
    var cluster = new CoordinatorCluster(3, Map.of());
    SimulatedNode old = cluster.leader(TRANSACTIONS);
    var commit = cluster.beginTransaction("id");
    long open = replica(old, TRANSACTIONS).logEndOffset();
    assertThat(cluster.end(old, commit)).isEqualTo(Errors.NONE);
    cluster.stage.world.runFor(SteadyCluster.SECOND / 20);
    assertThat(replica(cluster.leader(DATA), DATA).highWatermark()).isEqualTo(2);
    assertThat(replica(old, TRANSACTIONS).logEndOffset())
        .as("only the decision")
        .isEqualTo(open + 1);

    old.kill();
    cluster.pass(5);

    assertThat(replica(cluster.leader(TRANSACTIONS), TRANSACTIONS).highWatermark())
        .isEqualTo(open + 2);
    assertThat(cluster.transactionState("id")).isEqualTo("CompleteCommit");
    assertThat(cluster.end(cluster.leader(TRANSACTIONS), commit)).isEqualTo(Errors.NONE);
  }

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
