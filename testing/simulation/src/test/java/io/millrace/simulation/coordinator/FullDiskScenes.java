package io.millrace.simulation.coordinator;

import static io.millrace.simulation.coordinator.CoordinatorCluster.DATA;
import static io.millrace.simulation.coordinator.CoordinatorCluster.replica;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.health.ProblemKind;
import io.millrace.simulation.cluster.SimulatedNode;
import java.util.Map;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/// A leader's disk fills up while its followers have space.
public final class FullDiskScenes {
  private FullDiskScenes() {}

  public static void aLeaderHandsOverBeforeAWriteFailsAndReturnsAfterATrim() {
    var cluster = new CoordinatorCluster(3, Map.of());
    SimulatedNode first = cluster.leader(DATA);
    first.machine().disk().faults().capacity(16 << 20);
    cluster.pass(6);
    boolean forecast = false;
    for (int second = 0; second < 30; second++) {
      var record = new SimpleRecord(cluster.stage.world.clock().wallMs(), new byte[500_000]);
      cluster.produce(null, MemoryRecords.withRecords(Compression.NONE, record));
      cluster.pass(1);
      forecast |=
          second == 16
              && cluster.problems(ProblemKind.DISK_FILLING).toString().contains("will be full in");
    }
    assertThat(forecast).as("a forecast in health").isTrue();
    assertThat(replica(first, DATA).isInSync()).isFalse();

    replica(cluster.leader(DATA), DATA).deletions().deleteRecords(-1);
    cluster.pass(30);
    assertThat(replica(first, DATA).isInSync()).isTrue();
  }
}
