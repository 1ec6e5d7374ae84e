package io.millrace.simulation.scene;

import static io.millrace.simulation.SteadyCluster.SECOND;
import static io.millrace.simulation.SteadyCluster.TOPIC;
import static io.millrace.simulation.scene.Stage.check;

import io.millrace.log.journal.Journal;
import io.millrace.replication.partition.Partition;
import io.millrace.simulation.SteadyCluster;
import io.millrace.simulation.client.admin.ElectionOperator;
import io.millrace.simulation.client.admin.TopicSetUp;
import io.millrace.simulation.client.producer.SteadyClient;
import io.millrace.simulation.cluster.DiskChange;
import io.millrace.simulation.cluster.NothingLeaks;
import io.millrace.simulation.cluster.SimulatedCluster;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.simulation.link.LinkedClusters;
import io.millrace.simulation.link.Site;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.image.MetadataImage;

/// Whole nodes under load whose log directories fail or are missing. These scenes need the
/// simulator's class loader.
public final class DiskScenes {

  private static final Path SECOND_DISK = Path.of("/data1");

  /// The first partition that a node places on its second disk.
  private static final TopicPartition VICTIM = new TopicPartition(TOPIC, 1);

  private static final Path FOLDER = SECOND_DISK.resolve(VICTIM.toString());

  private final SteadyCluster stage;
  private final SimulatedCluster cluster;
  private final SimulatedNode first;

  private DiskScenes(int nodes, int partitions) {
    this(nodes, partitions, true);
  }

  private DiskScenes(int nodes, int partitions, boolean synced) {
    stage =
        new SteadyCluster(
            2,
            nodes,
            Map.of(
                "log.dirs",
                "/data," + SECOND_DISK,
                "min.insync.replicas",
                "1",
                "write.caching",
                Boolean.toString(!synced),
                "log.journal.bytes",
                "1048576",
                "connections.max.idle.ms",
                "3000"));
    cluster = stage.cluster;
    first = cluster.nodes().getFirst();
    cluster.startAll();
    stage.await("the cluster forms", cluster::allReady);
    stage.serve(partitions, 1_000);
    stage.world.runFor(SECOND);
  }

  /// An idle replica shares its fetch session with busy ones. A slow disk delays its broker's
  /// metadata, so the leader receives more fetches after the removal.
  public static void anIdleReplicaOfAFailedDirectoryStaysOutOfTheIsr() {
    DiskScenes scene = new DiskScenes(3, 6, false);
    TopicSetUp idle =
        new TopicSetUp(
            scene.stage.world.node(SimulatedCluster.CLIENTS),
            scene.cluster.bootstrap(),
            "idle",
            6,
            3);
    idle.start();
    scene.stage.await("the idle topic exists", idle::isDone);
    scene.stage.world.runFor(SECOND);
    // One of the two is not the active controller.
    for (SimulatedNode node : scene.cluster.nodes().subList(0, 2)) {
      node.machine().disk().faults().syncNanos(SECOND / 20).die(SECOND_DISK);
      scene.stage.world.runFor(SECOND);
      MetadataImage image = Objects.requireNonNull(scene.cluster.image());
      for (var partition : image.topics().getTopic("idle").partitions().values()) {
        for (int broker : partition.isr) {
          check(
              image.cluster().broker(broker).hasOnlineDir(partition.directory(broker)),
              "a failed replica is in the ISR: " + partition);
        }
      }
      node.machine().disk().faults().syncNanos(SECOND / 1_000);
    }
  }

  /// The follower's next request acknowledges the frame, long before the controller hears of the
  /// failure.
  public static void aRowThatCannotBeWrittenIsNotAcknowledged() {
    var clusters =
        new LinkedClusters(1, 3, Map.of("log.dirs", "/data," + SECOND_DISK), "east").start();
    Site site = clusters.site("east");
    site.createTopic(TOPIC, 2, Map.of("write.caching", "true"));
    Partition leader = site.leaderReplica(VICTIM);
    clusters.await("both followers get frames", () -> leader.leaderFrames().followers() == 2);
    SimulatedNode follower = site.cluster.nodes().get(site.leader(VICTIM).id() % 3);

    follower.machine().disk().faults().die(SECOND_DISK);
    ByteBuffer batch = Stage.direct(LogScenes.batch(leader.nowMs(), "k", "v"));
    site.leader(VICTIM).machine().loops().getFirst().execute(() -> Stage.produce(leader, batch));
    clusters.world.runUntil(() -> leader.highWatermark() == 1, 10 * SECOND);

    check(leader.status().inSync() == 2, "committed while a replica in the ISR lacks the record");
  }

  /// Otherwise the first writes would each sync their own segment while it is being filled.
  public static void theJournalIsReadyBeforeARestartedNodeServes() {
    var stage = new SteadyCluster(2, 1, Map.of("log.journal.bytes", "1048576")).start();
    SimulatedNode node = stage.cluster.nodes().getFirst();
    stage.makeTopic(1);
    node.stop();
    stage.await("the stop", () -> !node.isUp());

    stage.start();

    Path journal = SimulatedNode.METADATA_DIRECTORY.resolve(Journal.FILE);
    check(node.machine().disk().safeBytes(journal) > 1 << 20, "the node serves without a journal");
  }

  /// The failed directory holds leaders and followers.
  public static void writesResumeWithinASecondOfADirectoryFailure() {
    DiskScenes scene = new DiskScenes(3, 6);
    scene.stage.clients.forEach(SteadyClient::forgetGaps);
    scene.first.machine().disk().faults().die(SECOND_DISK);
    scene.stage.world.runFor(2 * SECOND);
    for (SteadyClient client : scene.stage.clients) {
      check(client.longestGap() < SECOND, "writes stalled: " + client.story());
    }
    check(scene.cluster.fewestInSync() == 2, "the failed replicas are in the ISR");
  }

  public static void theOnlyCopyReturnsWithItsDisk() {
    new DiskScenes(1, 2).removeAndRestore(SECOND_DISK);
  }

  public static void theOnlyCopyReturnsWithItsFolder() {
    new DiskScenes(1, 2).removeAndRestore(FOLDER);
  }

  public static void theOnlyCopyReturnsToLogDirs() {
    DiskScenes scene = new DiskScenes(1, 2);
    scene.stop(scene.first);
    scene.first.configure(Map.of("log.dirs", "/data"));
    scene.expectOffline();
    scene.first.configure(Map.of());
    scene.expectRestored();
  }

  public static void theLastInSyncReplicaReturnsWithItsFolder() {
    DiskScenes scene = new DiskScenes(3, 2);
    List<SimulatedNode> others = scene.cluster.nodes().subList(1, 3);
    others.forEach(node -> node.machine().disk().faults().die(SECOND_DISK));
    scene.stage.world.runFor(SECOND);
    check(scene.cluster.fewestInSync() == 1, "other replicas are in sync");
    scene.stop(scene.first);
    for (SimulatedNode node : others) {
      node.kill();
      node.machine().disk().faults().calm();
      node.start();
    }
    scene.removeAndRestore(FOLDER);
  }

  public static void anUncleanElectionRestartsALostPartition() {
    DiskScenes scene = new DiskScenes(1, 2);
    scene.first.beforeNextStart(DiskChange.delete(SECOND_DISK));
    scene.expectOffline();
    new ElectionOperator(
            scene.stage.world.node(SimulatedCluster.CLIENTS), scene.cluster.bootstrap())
        .look(Objects.requireNonNull(scene.cluster.image()), false);
    scene.awaitWrites();
    scene.expectRestored();
  }

  public static void aFolderWithoutSegmentsIsNotAnEmptyLog() {
    DiskScenes scene = new DiskScenes(1, 2);
    scene.stop(scene.first);
    scene.first.beforeNextStart(DiskChange.delete(FOLDER.resolve("00000000000000000000.log")));
    scene.expectOffline();
  }

  /// Steady load hides a sync or a high watermark update that only the next request triggers.
  public static void replicasConvergeWhenClientsFallSilent() {
    DiskScenes scene = new DiskScenes(3, 2);
    scene.stage.world.node(SimulatedCluster.CLIENTS).pause(60 * SECOND);
    scene.stage.world.runFor(SECOND);
    long end = victimOn(scene.first).logEndOffset();
    for (SimulatedNode node : scene.cluster.nodes()) {
      Partition replica = victimOn(node);
      check(
          replica.highWatermark() == end && replica.hosted().log().durableEnd() == end,
          node.name() + " is behind " + end);
    }
    scene.stage.world.runFor(10 * SECOND);
    NothingLeaks.since(scene.cluster.nodes()).check();
  }

  private void removeAndRestore(Path path) {
    first.beforeNextStart(DiskChange.unmount(path));
    expectOffline();
    // The first start must not erase the evidence.
    expectOffline();
    first.beforeNextStart(DiskChange.mount(path));
    expectRestored();
  }

  private void stop(SimulatedNode node) {
    node.stop();
    stage.await("the node stops", () -> !node.isUp());
  }

  private void restart() {
    first.kill();
    first.start();
    stage.await("all nodes serve", cluster::allReady);
  }

  private void expectOffline() {
    restart();
    stage.world.runFor(SECOND);
    var partitions = Objects.requireNonNull(cluster.image()).topics().getTopic(TOPIC).partitions();
    check(!partitions.get(VICTIM.partition()).hasLeader(), "a replica without the records leads");
    check(partitions.get(0).hasLeader(), "the partition on the first disk is offline");
  }

  private void expectRestored() {
    long acknowledged = stage.clients.get(VICTIM.partition()).lastOffset();
    // New records would hide a shorter log.
    stage.world.node(SimulatedCluster.CLIENTS).kill();
    restart();
    stage.await("all replicas are in sync", cluster::isWhole);
    for (SimulatedNode node : cluster.nodes()) {
      check(acknowledged > 0 && victimOn(node).logEndOffset() > acknowledged, "records are lost");
    }
  }

  private void awaitWrites() {
    SteadyClient client = stage.clients.get(VICTIM.partition());
    long before = client.lastOffset();
    stage.await("writes resume", () -> client.lastOffset() > before);
  }

  private static Partition victimOn(SimulatedNode node) {
    return Objects.requireNonNull(
        Objects.requireNonNull(node.assembly()).hosted().partition(VICTIM));
  }
}
