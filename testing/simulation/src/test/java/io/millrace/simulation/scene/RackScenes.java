package io.millrace.simulation.scene;

import static io.millrace.simulation.scene.Stage.check;

import io.millrace.replication.limits.ThrottledReplicas;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.state.IsrProposal;
import io.millrace.replication.state.LeaderState;
import io.millrace.replication.state.TopicSettings;
import java.util.Map;

/// Broker 1 leads ten records with `min.insync.racks=2`. Broker 5 has no rack.
public final class RackScenes {

  private static final int[] ALL = {1, 2, 3, 4, 5};
  private static final Map<Integer, String> REGIONS = Map.of(1, "eu", 2, "eu", 3, "us", 4, "ap");
  private static final TopicSettings SETTINGS =
      new TopicSettings(Stage.CACHED, 2, ThrottledReplicas.NONE, ThrottledReplicas.NONE, 2);

  private final Stage stage = new Stage(Stage.CACHED);
  private final Partition partition;
  private int partitionEpoch;

  private RackScenes() {
    stage.regions = REGIONS::get;
    stage.fill(10, 1);
    partition = stage.partition(0);
  }

  private void inSync(int... isr) {
    partition
        .transitions()
        .apply(new LeaderState(1, 2, ++partitionEpoch, ALL, isr, false), SETTINGS);
  }

  /// Broker 2 replaces broker 3.
  private void reassigning(int... isr) {
    partition
        .transitions()
        .apply(
            new LeaderState(
                1,
                2,
                ++partitionEpoch,
                new int[] {1, 2, 4, 3},
                isr,
                false,
                new int[] {2},
                new int[] {3},
                new int[0],
                new int[0]),
            SETTINGS);
  }

  private void catchUp(int... followers) {
    for (int follower : followers) {
      ReplicaScenes.fetches(partition, follower, 10);
    }
  }

  public static void oneRegionCommitsNothing() {
    RackScenes scene = new RackScenes();
    scene.inSync(1, 2, 5);
    scene.catchUp(2, 5, 3);
    check(scene.partition.highWatermark() == 0, "commits with one region in the ISR");
    check(scene.partition.status().isUnderMinIsr(), "the metrics do not show it");

    scene.inSync(1, 2, 5, 3);
    check(scene.partition.highWatermark() == 10, "does not commit with two regions");
  }

  /// The metadata loop replaces the regions without the partition's guard. Here broker 3 is
  /// unregistered after each number of lookups in turn, until the step makes no more.
  public static void aBrokerIsUnregisteredDuringACommit() {
    boolean unregistered = true;
    boolean committed = false;
    for (int before = 0; unregistered; before++) {
      RackScenes scene = new RackScenes();
      scene.inSync(1, 3);
      int[] lookupsLeft = {before};
      scene.stage.regions =
          broker -> broker == 3 && lookupsLeft[0]-- <= 0 ? null : REGIONS.get(broker);

      scene.catchUp(3);

      unregistered = lookupsLeft[0] < 0;
      committed |= scene.partition.highWatermark() == 10;
      check(before > 0 || !committed, "commits with a broker that has no region");
    }
    check(committed, "does not commit with two regions");
  }

  public static void theLastOtherRegionStaysInTheIsr() {
    RackScenes scene = new RackScenes();
    scene.inSync(1, 2, 3, 4);
    scene.catchUp(2);
    scene.stage.pass(31 * Stage.SECOND);
    scene.partition.transitions().onTick();
    check(
        scene.partition.transitions().proposal() == null,
        "leaves no electable replica outside its region");

    scene.catchUp(4);
    scene.partition.transitions().onTick();
    check(
        scene.partition.transitions().proposal() instanceof IsrProposal next && !next.contains(3),
        "keeps a lagging replica that it does not need");
  }

  public static void aReassignmentWaitsForASecondRegion() {
    RackScenes scene = new RackScenes();
    scene.reassigning(1, 3);
    scene.catchUp(2, 3);
    check(
        scene.partition.transitions().proposal() == null,
        "deletes the only copy outside its region");

    scene.reassigning(1, 3, 4);
    scene.catchUp(4, 2);
    check(
        scene.partition.transitions().proposal() instanceof IsrProposal next && next.contains(2),
        "does not complete the reassignment");
  }
}
