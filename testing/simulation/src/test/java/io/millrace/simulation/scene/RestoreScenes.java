package io.millrace.simulation.scene;

import static io.millrace.simulation.scene.ReplicaPair.FOLDER;
import static io.millrace.simulation.scene.ReplicaPair.ID;
import static io.millrace.simulation.scene.ReplicaPair.replica;
import static io.millrace.simulation.scene.Stage.SECOND;
import static io.millrace.simulation.scene.Stage.check;

import io.millrace.log.format.LogFiles;
import io.millrace.simulation.client.admin.AdminRequests;
import io.millrace.simulation.cluster.DiskChange;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.virtual.DiskSnapshot;
import io.millrace.virtual.VirtualDisk;
import io.millrace.virtual.VirtualNetwork;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.utils.Utils;

/// A replica returns from a snapshot with 100 of 1,000 records, before the intact one does. These
/// scenes need the simulator's class loader.
public final class RestoreScenes {

  private RestoreScenes() {}

  /// @param taken whether the broker is `running` or `stopped` during the snapshot
  /// @param how see [ReplicaPair#end]
  public static void allRecordsSurvive(String taken, String path, String how, String minInSync) {
    ReplicaPair pair = new ReplicaPair(Integer.parseInt(minInSync));
    restore(pair, snapshot(pair, taken), path, how);
    for (String again : List.of("stop", "kill")) {
      pair.run(7);
      check(!replica(pair.first).isLeader(), "the restored replica leads alone");
      pair.end(pair.first, again);
      pair.start(pair.first);
    }
    pair.start(pair.second);
    pair.expect(pair.written);
    check(pair.conflicts(pair.second).isEmpty(), "records were truncated");
    pair.write(10);
  }

  public static void aRepairWaitsForAColdFollower() {
    restoreWithColdFollower(true);
  }

  public static void aCopyWaitsForAColdFollower() {
    restoreWithColdFollower(false);
  }

  /// The follower's first read takes longer than any wait or number of attempts.
  private static void restoreWithColdFollower(boolean lacksSegment) {
    ReplicaPair pair = new ReplicaPair(1);
    pair.set("segment.ms", "1000");
    pair.write(10);
    pair.run(2);
    restore(pair, snapshot(pair, "stopped"), "/data", "stop");
    pair.end(pair.first, "kill");
    if (lacksSegment) {
      pair.first.beforeNextStart(DiskChange.delete(LogFiles.file(FOLDER, 0, LogFiles.LOG)));
    }
    pair.start(pair.first);
    VirtualDisk intact = pair.second.machine().disk();
    intact.evict(intact.filesBelow(FOLDER), 95 * SECOND);
    pair.start(pair.second);
    pair.run(90);
    check(replica(pair.first).comparison().isWaiting(), "the follower was given up");
    pair.run(10);
    check(replica(pair.first).isLeader(), "the replica backs off from a follower that loads");
    pair.expect(pair.written);
    check(pair.conflicts(pair.second).isEmpty(), "records were truncated");
  }

  public static void theSnapshotEndsBeforeTheLogStart() {
    ReplicaPair pair = new ReplicaPair(2);
    DiskSnapshot snapshot = snapshot(pair, "running");
    pair.admin.deleteRecords(ID, 505).maybeThrow();
    restore(pair, snapshot, "/data", "kill");
    pair.start(pair.second);
    pair.expect(pair.written.subList(505, 1_000));
  }

  public static void anOperatorEndsTheWaitAndTheFollowerSavesItsRecords() {
    ReplicaPair pair = new ReplicaPair(2);
    restore(pair, snapshot(pair, "running"), "/data", "kill");
    pair.run(400);
    check(
        pair.conflicts(pair.first).getFirst().awaitedBrokers().equals(List.of(pair.second.id())),
        "the wait is not reported");
    pair.set("unclean.leader.election.enable", "true");
    check(replica(pair.first).isLeader(), "the replica still waits");
    pair.set("unclean.leader.election.enable", "false");
    pair.start(pair.second);
    pair.expect(pair.written.subList(0, 100));

    pair.end(pair.second, "power");
    pair.start(pair.second);
    Path folder = Path.of(pair.conflicts(pair.second).getFirst().savedFolder());
    byte[] segment = pair.second.machine().disk().peek(folder.resolve("00000000000000000000.log"));
    List<String> saved = new ArrayList<>();
    MemoryRecords.readableRecords(ByteBuffer.wrap(segment))
        .records()
        .forEach(record -> saved.add(Utils.utf8(record.value())));
    check(
        saved.containsAll(pair.written.subList(100, 1_000)), "saved " + saved.size() + " records");
    DiskChange.delete(folder).applyTo(pair.second.machine());
    check(pair.conflicts(pair.second).isEmpty(), "a removed folder is reported");
  }

  /// The reassignment is the one that a repair starts for the absent broker.
  public static void aNewReplicaDoesNotEndTheWait() {
    ReplicaPair pair = new ReplicaPair(2);
    restore(pair, snapshot(pair, "stopped"), "/data/orders-0", "stop");
    SimulatedNode third = pair.site.cluster.addBroker();
    pair.start(third);
    assign(pair, pair.first, third);
    pair.run(320);
    check(!replica(pair.first).isLeader(), "the restored replica leads without the records");
    pair.start(pair.second);
    pair.expect(pair.written);
  }

  public static void aReplicaThatWasInSyncAgainLeadsAtOnce() {
    ReplicaPair pair = new ReplicaPair(2);
    pair.write(100);
    pair.end(pair.second, "kill");
    pair.start(pair.second);
    pair.clusters.await("both replicas are in sync", pair.site.cluster::isWhole);
    pair.first.kill();
    pair.clusters.world.runFor(3 * SECOND / 10);
    check(replica(pair.second).isLeader(), "the failover waits");
  }

  /// Of the two replicas that the metadata backup has in sync, only the shorter one returns.
  public static void aReplicaThatRestoredMetadataMakesEligibleCopiesBeforeItLeads() {
    ReplicaPair pair = new ReplicaPair(2);
    SimulatedNode third = pair.site.cluster.addBroker();
    pair.start(third);
    assign(pair, pair.first, pair.second, third);
    pair.write(100);
    pair.expect(pair.written);
    pair.end(third, "stop");
    SimulatedNode controller = pair.site.cluster.nodes().getFirst();
    DiskSnapshot backup = controller.machine().disk().snapshot();
    pair.start(third);
    pair.expect(pair.written);
    pair.end(pair.first, "stop");
    pair.write(900);

    for (SimulatedNode node : List.of(controller, pair.first, pair.second, third)) {
      node.kill();
      node.beforeNextStart(disk -> disk.restore(backup, Path.of("/data/__cluster_metadata-0")));
    }
    pair.start(controller);
    pair.start(pair.first);
    pair.run(20);
    check(replica(pair.first).comparison().isWaiting(), "the short replica does not wait");
    pair.start(third);
    pair.run(305);

    List<String> read = pair.site.values(ID);
    check(read.equals(pair.written), "read " + read.size() + " records");
  }

  private static DiskSnapshot snapshot(ReplicaPair pair, String taken) {
    pair.write(100);
    if (taken.equals("stopped")) {
      pair.end(pair.first, "stop");
    }
    DiskSnapshot snapshot = pair.first.machine().disk().snapshot();
    pair.start(pair.first);
    pair.expect(pair.written);
    pair.write(900);
    pair.run(11);
    return snapshot;
  }

  private static void restore(ReplicaPair pair, DiskSnapshot snapshot, String path, String how) {
    pair.end(pair.second, how);
    pair.end(pair.first, how);
    pair.first.beforeNextStart(disk -> disk.restore(snapshot, Path.of(path)));
    pair.start(pair.first);
  }

  public static void anUncleanElectionOfAnEmptyReplicaKeepsTheRecords() {
    for (boolean restarts : List.of(false, true)) {
      var pair = new ReplicaPair(1);
      loseTwoOfThreeLogs(pair);
      if (restarts) {
        pair.end(pair.first, "stop");
        pair.start(pair.first);
      }
      electUncleanly(pair);
      pair.expect(pair.written);
    }
  }

  /// The elected replica copies one segment per round trip, for longer than it awaits reports.
  ///
  /// @param event `reassignment`, `reset`, `pause`, or as [ReplicaPair#end] takes it
  public static void anInterruptedCopyContinues(String event) {
    var pair = new ReplicaPair(1);
    SimulatedNode survivor = loseTwoOfThreeLogs(pair);
    VirtualNetwork network = pair.clusters.world.network();
    network.link(survivor.name(), pair.first.name()).distance(SECOND * 8 / 10);
    electUncleanly(pair);
    pair.clusters.await("most is copied", () -> replica(pair.first).logEndOffset() == 80);
    switch (event) {
      case "reassignment" -> assign(pair, pair.first, survivor, pair.second);
      case "reset" -> network.reset(survivor.name(), pair.first.name());
      case "pause" -> pair.first.machine().pause(20 * SECOND);
      default -> {
        pair.end(pair.first, event);
        pair.start(pair.first);
      }
    }
    pair.expect(pair.written);
  }

  /// The last leader and the preferred replica lose their logs.
  ///
  /// @return the third replica, which is out of sync and has all twelve segments
  private static SimulatedNode loseTwoOfThreeLogs(ReplicaPair pair) {
    SimulatedNode third = pair.site.cluster.addBroker();
    pair.start(third);
    assign(pair, pair.first, pair.second, third);
    pair.set("segment.ms", "500");
    for (int i = 0; i < 12; i++) {
      pair.run(1);
      pair.write(10);
    }
    pair.end(third, "kill");
    pair.end(pair.first, "kill");
    // The empty replica is electable only if it starts before this leader is fenced.
    pair.second.powerOff();
    pair.first.machine().disk().lose();
    pair.second.machine().disk().lose();
    List.of(pair.first, pair.second, third).forEach(pair::start);
    return third;
  }

  private static void assign(ReplicaPair pair, SimulatedNode... replicas) {
    pair.site.send(
        AdminRequests.reassign(ID.topic(), 0, Stream.of(replicas).map(SimulatedNode::id).toList()));
  }

  private static void electUncleanly(ReplicaPair pair) {
    pair.run(3);
    pair.site.send(AdminRequests.elect(ElectionType.UNCLEAN, ID.topic(), 0));
  }
}
