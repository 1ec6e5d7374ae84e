package io.millrace.simulation;

import static io.millrace.simulation.SteadyCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.recovery.BackupContents;
import io.millrace.admin.recovery.BackupItem;
import io.millrace.admin.recovery.RecoveryOperations;
import io.millrace.admin.team.TeamOperations;
import io.millrace.admin.team.TeamOperations.LimitRequest;
import io.millrace.simulation.cluster.NoHandlerFails;
import io.millrace.simulation.cluster.SimulatedNode;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// The limits of a prefix while each of three nodes is paused in turn, so that the active
/// controller changes.
@ExtendWith(InRunLoader.class)
public class PrefixLimitTest {

  private ManagementCaller caller;

  @Test
  void eachControllerCountsWhatTheOthersHaveCreatedAndLetsRestoresPass() {
    var stage = new SteadyCluster(1, 3, Map.of());
    caller = new ManagementCaller(stage, stage.world.node("operator"));
    stage.cluster.startAll();
    stage.await("the cluster forms", stage.cluster::allReady);
    stage.world.runFor(SECOND);
    var limit = new LimitRequest("a.", 9L, null, null, List.of());
    assertThat(caller.apply(2, TeamOperations.SET_LIMIT, "limit", limit)).isEqualTo(Errors.NONE);

    int used = 0;
    for (int round = 0; round < 9; round++) {
      SimulatedNode paused = stage.cluster.nodes().get(round % 3);
      int broker = paused.id() % 3 + 1;
      paused.machine().pause(15 * SECOND);
      stage.world.runFor(10 * SECOND);

      assertThat(create(broker, "a.big", 10 - used)).contains("and uses " + used + ".");
      assertThat(create(broker, "a." + round, 1)).isNull();
      used++;

      stage.world.runFor(10 * SECOND);
      stage.await("the cluster recovers", stage.cluster::isWhole);
    }

    // Broker 1 applies the changes. It restores through its own controller, and through another.
    for (SimulatedNode paused : stage.cluster.nodes()) {
      paused.machine().pause(15 * SECOND);
      stage.world.runFor(20 * SECOND);
      stage.await("the cluster recovers", stage.cluster::isWhole);
      var topic = new BackupItem.Topic("a.restored" + paused.id(), "", 1, 1, new TreeMap<>());
      var restore =
          new RecoveryOperations.RestoreRequest(
              "", BackupContents.of(List.of(topic)), null, List.of());
      assertThat(caller.apply(1, RecoveryOperations.RESTORE, topic.name(), restore))
          .isEqualTo(Errors.NONE);
    }
    assertThat(create(1, "a.big", 1)).contains("and uses 12.");
    NoHandlerFails.check(stage.cluster.nodes());
  }

  /// @return the error message, or null
  private String create(int broker, String name, int partitions) {
    var request = new CreateTopicsRequestData().setTimeoutMs(10_000);
    request
        .topics()
        .add(
            new CreatableTopic()
                .setName(name)
                .setNumPartitions(partitions)
                .setReplicationFactor((short) 2));
    var response = (CreateTopicsResponseData) caller.send(broker, request);
    return response.topics().find(name).errorMessage();
  }
}
