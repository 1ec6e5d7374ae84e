package io.millrace.simulation.scene;

import static io.millrace.simulation.scene.TrashCluster.COPY;
import static io.millrace.simulation.scene.TrashCluster.ORDERS;
import static io.millrace.simulation.scene.TrashCluster.list;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.admin.api.Operation.NoParameters;
import io.millrace.admin.report.CapacityStatus;
import io.millrace.log.journal.Journal;
import io.millrace.metadata.identity.TopicDeletion;
import io.millrace.metadata.link.LinkUpdate;
import io.millrace.metadata.table.Codec;
import io.millrace.metadata.table.MetadataTable;
import io.millrace.metadata.table.Put;
import io.millrace.metadata.table.TableRegistry;
import io.millrace.simulation.client.Requests;
import io.millrace.simulation.client.admin.AdminRequests;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.virtual.VirtualDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/// The copies of brokers that were down during a deletion or a reassignment, and their space.
public final class MissedDeletionScenes {
  private static final Path ROOT = Path.of("/");
  private static final String LARGE = "x".repeat(500_000);

  private MissedDeletionScenes() {}

  private static TrashCluster deleteWithoutItsOnlyBroker(
      Map<String, String> properties, int records) {
    var c = new TrashCluster(3, properties, Map.of());
    c.place(ORDERS, 3);
    for (int i = 0; i < records; i++) {
      c.site.produce(ORDERS, LARGE).maybeThrow();
    }
    c.stop(3);
    c.delete("orders");
    return c;
  }

  private static List<Path> copies(TrashCluster c) {
    return c.node(3).machine().disk().filesBelow(ROOT).stream()
        .filter(it -> it.toString().contains("orders-0"))
        .toList();
  }

  private static long unusedBytes(TrashCluster c, String kind) {
    return c
        .site
        .read(CapacityStatus.OPERATION, new NoParameters())
        .brokers()
        .get(3)
        .directories()
        .stream()
        .flatMap(it -> it.unused().stream())
        .filter(it -> it.kind().equals(kind) && "orders".equals(it.topic()))
        .mapToLong(CapacityStatus.Unused::bytes)
        .sum();
  }

  public static void aMissedDeletionYieldsToProducers() {
    for (long freeBytes : List.of(0L, 200_000L)) {
      var c = deleteWithoutItsOnlyBroker(Map.of(), 40);
      VirtualDisk disk = c.node(3).machine().disk();
      long usedBytes =
          disk.filesBelow(ROOT).stream().mapToLong(file -> disk.peek(file).length).sum();
      disk.faults().capacity(usedBytes + freeBytes);

      c.startStoppedNodes();
      c.site.createTopic("copy", 1, Map.of());
      c.place(COPY, 3);

      assertThat(c.site.produce(COPY, LARGE)).isEqualTo(Errors.NONE);
      assertThat(copies(c)).isEmpty();
      assertThat(c.problems()).anyMatch(it -> it.kind().equals("trash_evicted"));
    }
  }

  /// The only copy of `orders` is older than the large entry, and would be evicted first.
  public static void anEvictionSparesEntriesWhoseSpaceIsNotNeeded() {
    var c = withLargeEntry(2);
    c.delete("copy");
    c.stop(3);
    fillAndStart(c);

    assertThat(list(c.site).evictions()).isNotEmpty().allMatch(it -> it.partition().equals(COPY));
    c.restore("orders", null);
    assertThat(TrashCluster.read(c.site, ORDERS)).hasSize(2);
  }

  public static void erasedCopiesFreeTheirSpaceBeforeAnyEviction() {
    for (boolean sawDeletion : List.of(false, true)) {
      var c = withLargeEntry(20);
      if (!sawDeletion) {
        c.stop(3);
      }
      c.delete("copy");
      if (sawDeletion) {
        c.stop(3);
      }
      c.purge("copy", "unknown");
      fillAndStart(c);

      assertThat(list(c.site).evictions()).isEmpty();
      c.restore("orders", null);
      assertThat(TrashCluster.read(c.site, ORDERS)).hasSize(20);
    }
  }

  /// Broker 3 has the deleted `orders`, and a replica of the larger `copy`.
  private static TrashCluster withLargeEntry(int records) {
    var c = new TrashCluster(3, Map.of(), Map.of());
    c.site.createTopic("copy", 1, Map.of());
    c.place(ORDERS, 3);
    for (int i = 0; i < 24; i++) {
      c.site.produce(COPY, LARGE).maybeThrow();
      if (i < records) {
        c.site.produce(ORDERS, LARGE).maybeThrow();
      }
    }
    c.delete("orders");
    return c;
  }

  private static void fillAndStart(TrashCluster c) {
    VirtualDisk disk = c.node(3).machine().disk();
    long usedBytes = disk.filesBelow(ROOT).stream().mapToLong(file -> disk.peek(file).length).sum();
    disk.faults().capacity(usedBytes + 200_000);
    c.startStoppedNodes();
    c.run(3);
  }

  public static void aMissedDeletionExpires() {
    var c = deleteWithoutItsOnlyBroker(Map.of("trash.retention.ms", "20000"), 2);
    c.startStoppedNodes();
    c.run(2);
    assertThat(unusedBytes(c, "trash")).isGreaterThan(1_000_000);
    c.run(20);
    assertThat(copies(c)).isEmpty();
    assertThat(c.causes()).isEmpty();
  }

  public static void aMissedDeletionIsDueAfterADayWithDefaultTimers() {
    var c = deleteWithoutItsOnlyBroker(Map.of(), 2);
    c.startStoppedNodes();
    var entry = list(c.site).entries().getFirst();
    assertThat(entry.cause()).isEqualTo("topic_deletion");
    assertThat(entry.expiresMs() - entry.removedMs()).isBetween(86_000_000L, 86_400_000L);
  }

  public static void aDeletionThatTheMetadataDoesNotRecordStaysAndIsReported() {
    var c = deleteWithoutItsOnlyBroker(Map.of("trash.retention.ms", "5000"), 2);
    var image = c.site.cluster.image();
    var id = TopicDeletion.TABLE.keys(image).getFirst();
    var forget = LinkUpdate.of(TopicDeletion.TABLE.put(image, id, null)).toRequest();
    List.of("east1", "east2").forEach(host -> c.admin.sendToController(host, forget));
    c.startStoppedNodes();
    c.run(15);

    assertThat(c.causes()).containsExactly("missed_deletion");
    assertThat(unusedBytes(c, "missed_deletion")).isGreaterThan(1_000_000);
    assertThat(c.problems().toString()).contains("space_unused", "orders-0", "restore or purge");

    c.purge("orders");
    assertThat(copies(c)).isEmpty();
    assertThat(c.problems()).noneMatch(it -> it.kind().equals("space_unused"));
  }

  public static void aMovedReplicaIsDeletedOnceAllOthersAreInSync() {
    var c = new TrashCluster(5, Map.of(), Map.of());
    c.place(ORDERS, 1, 2, 3);
    c.write(5);
    c.stop(3);
    c.place(ORDERS, 1, 2, 4);
    c.stop(4);
    for (int restart = 0; restart < 2; restart++) {
      c.node(3).kill();
      c.node(3).start();
      c.run(8);
      assertThat(strays(c, 3)).isNotEmpty();
    }
    c.startStoppedNodes();
    c.run(5);
    assertThat(strays(c, 3)).isEmpty();
  }

  public static void anOrdinaryReassignmentFreesItsDiskAtOnce() {
    for (String retentionMs : List.of("0", "60000")) {
      var settings = Map.of("trash.retention.ms", retentionMs, "log.segment.delete.delay.ms", "0");
      var c = new TrashCluster(5, settings, Map.of());
      c.place(ORDERS, 1, 2, 3);
      c.write(5);
      c.stop(2);
      // Neither a missing replica nor a single one delays the deletion.
      c.site.send(c.node(1), AdminRequests.reassign("orders", 0, List.of(1, 2, 4)));
      c.run(4);
      assertThat(filesWithRecord(c)).isNotEmpty().noneMatch(it -> it.startsWith("3:"));
      c.place(ORDERS, 5);
      c.run(3);
      assertThat(filesWithRecord(c)).noneMatch(it -> it.startsWith("1:") || it.startsWith("4:"));
    }
  }

  /// A journal has a fixed size, so its entries take no space. Only an erasure overwrites them.
  private static List<String> filesWithRecord(TrashCluster c) {
    return c.search("v0").stream().filter(it -> !it.endsWith(Journal.FILE)).toList();
  }

  public static void aSuspendedBrokerKeepsALastCopyAndHealthNamesIt() {
    var c = new TrashCluster(3, Map.of(), Map.of());
    c.place(ORDERS, 3);
    c.write(5);
    c.node(3).machine().pause(60_000_000_000L);
    c.run(15);
    c.reconnect();
    c.site.send(c.node(1), AdminRequests.reassign("orders", 0, List.of(1, 2)));
    c.run(3);
    c.site.send(c.node(1), AdminRequests.elect(ElectionType.UNCLEAN, "orders", 0));
    c.run(130);
    assertThat(strays(c, 3)).anyMatch(file -> file.endsWith(".log"));
    assertThat(c.problems().toString()).contains("orders-0.", "millrace log dump --records");
  }

  public static void aMovedReplicaIsDeletedDespiteTheUncommittedEndOfItsLog() {
    var c = new TrashCluster(5, Map.of(), Map.of());
    SimulatedNode leader = killLeaderWithUncommittedRecord(c);
    c.write(5);
    c.place(ORDERS, 4, 5);
    assertThat(TrashCluster.read(c.site, ORDERS)).hasSize(10);

    leader.start();
    c.run(8);
    assertThat(leader.machine().disk().filesBelow(ROOT))
        .noneMatch(file -> file.toString().contains("-stray"));
  }

  public static void aMovedReplicaIsDeletedAlthoughItsSuccessorsWroteNothing() {
    for (int records : List.of(0, 5)) {
      var c = new TrashCluster(5, Map.of(), Map.of());
      SimulatedNode leader = killLeaderWithUncommittedRecord(c);
      preferLeader(c, 2, 1, 3);
      c.write(records);
      c.place(ORDERS, 2, 1, 4);
      preferLeader(c, 4, 2, 1);

      leader.start();
      c.run(8);
      assertThat(strays(c, 3)).isEmpty();
      assertThat(TrashCluster.read(c.site, ORDERS)).hasSize(5 + records);
    }
  }

  private static void preferLeader(TrashCluster c, Integer... replicas) {
    c.place(ORDERS, replicas);
    c.site.send(AdminRequests.elect(ElectionType.PREFERRED, "orders", 0));
    c.run(2);
    assertThat(c.site.leader(ORDERS)).isSameAs(c.node(replicas[0]));
  }

  /// The leader's log looks as it does after a successor from the ISR that wrote nothing.
  public static void aMovedReplicaStaysIfCleanElectionsFollowAnUncleanOne() {
    var noCheckpoint = Map.of("replica.high.watermark.checkpoint.interval.ms", "3600000");
    var c = new TrashCluster(5, noCheckpoint, Map.of("min.insync.replicas", "1"));
    c.place(ORDERS, 3);
    c.place(ORDERS, 3, 1, 2);
    c.write(5);
    c.stop(1);
    c.stop(2);
    c.write(5);
    c.node(3).kill();
    c.node(1).start();
    c.node(2).start();
    c.run(15);
    c.reconnect();
    c.site.send(AdminRequests.elect(ElectionType.UNCLEAN, "orders", 0));
    c.run(3);
    preferLeader(c, 1, 2, 3);
    preferLeader(c, 2, 1, 3);
    c.place(ORDERS, 2, 1, 4);
    assertThat(TrashCluster.read(c.site, ORDERS)).hasSize(5);
    forgetUncleanElections(c);
    c.startStoppedNodes();
    c.run(10);
    assertThat(c.problems().toString()).contains("orders-0.", "-stray");
  }

  /// The other folders are larger, and only wait for a second replica.
  public static void healthNamesALastCopyAmongManyStrayFolders() {
    var c = new TrashCluster(3, Map.of(), Map.of());
    c.site.createTopic("copy", 25, Map.of());
    for (int i = 0; i < 25; i++) {
      c.site.send(AdminRequests.reassign("copy", i, List.of(1, 3)));
    }
    c.place(ORDERS, 3);
    c.write(5);
    for (int i = 0; i < 25; i++) {
      c.site.produce(new TopicPartition("copy", i), "x".repeat(5_000)).maybeThrow();
    }
    c.stop(3);
    for (int i = 0; i < 25; i++) {
      c.site.send(AdminRequests.reassign("copy", i, List.of(1)));
    }
    returnAfterUnrecordedElection(c);
    assertThat(c.problems().toString()).contains("such as orders-0.", "copy-0.", " and 6 more");

    c.place(ORDERS, 1);
    assertThat(c.problems().toString()).contains("such as orders-0.");
  }

  private static SimulatedNode killLeaderWithUncommittedRecord(TrashCluster c) {
    c.place(ORDERS, 3);
    c.place(ORDERS, 3, 1, 2);
    c.write(5);
    SimulatedNode leader = c.site.leader(ORDERS);
    var records = MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[1]));
    var request = Requests.produce(c.site.topicId("orders"), 0, records).setAcks((short) 1);
    c.site.cluster.nodes().stream()
        .filter(it -> it != leader)
        .forEach(it -> c.clusters.world.network().cut(leader.name(), it.name()));
    Requests.error(c.site.send(leader, request)).maybeThrow();
    c.run(12);
    leader.kill();
    c.clusters.world.network().heal();
    c.reconnect();
    return leader;
  }

  /// The election is not recorded, so only the comparison with the leader protects the folder.
  public static void aMovedReplicaStaysIfItsLeaderLacksItsRecords() {
    var c = new TrashCluster(3, Map.of(), Map.of());
    c.place(ORDERS, 3);
    c.write(5);
    c.stop(3);
    returnAfterUnrecordedElection(c);
    assertThat(strays(c, 3)).anyMatch(file -> file.endsWith("moved-replica"));
  }

  public static void aMovedReplicaStaysIfItWasKilledBeforeItsFirstCheckpoint() {
    var c = new TrashCluster(3, Map.of(), Map.of());
    c.place(ORDERS, 3);
    c.write(5);
    c.node(3).kill();
    c.run(3);
    returnAfterUnrecordedElection(c);
    assertThat(strays(c, 3)).isNotEmpty();
  }

  public static void aMovedReplicaStaysIfItsCheckpointsAreCorrupt() throws IOException {
    for (String name :
        List.of("recovery-point-offset-checkpoint", "replication-offset-checkpoint")) {
      var c = new TrashCluster(3, Map.of(), Map.of());
      c.place(ORDERS, 3);
      c.write(5);
      c.stop(3);
      VirtualDisk disk = c.node(3).machine().disk();
      for (Path file : disk.filesBelow(Path.of("/"))) {
        if (file.endsWith(name)) {
          disk.flipBit(file, 6);
        }
      }
      returnAfterUnrecordedElection(c);
      assertThat(strays(c, 3)).as(name).isNotEmpty();
    }
  }

  /// A recovery would truncate the log at its torn end, and replace its indexes.
  public static void aMovedReplicaIsClassifiedWithoutAChangeOfItsFiles() {
    var c = new TrashCluster(3, Map.of(), Map.of());
    c.place(ORDERS, 3);
    c.write(3);
    c.node(3).kill();
    c.run(3);
    VirtualDisk disk = c.node(3).machine().disk();
    Path segment =
        copies(c).stream()
            .filter(it -> it.toString().endsWith(".log"))
            .max(Comparator.naturalOrder())
            .orElseThrow();
    byte[] intact = disk.peek(segment);
    c.node(3)
        .beforeNextStart(it -> it.overwrite(segment, Arrays.copyOf(intact, intact.length + 30)));
    Map<Path, String> before = contents(c);

    returnAfterUnrecordedElection(c);

    before.computeIfPresent(segment.getFileName(), (_, hex) -> hex + "00".repeat(30));
    assertThat(contents(c)).containsAllEntriesOf(before);
    assertThat(c.problems().toString()).contains("such as orders-0.");
  }

  /// A recovery would truncate the torn end here too. The restore does that to its own copy.
  public static void aMissedDeletionIsClassifiedAndRestoredWithoutAChangeOfItsFiles() {
    var c = deleteAfterCrash(intact -> Arrays.copyOf(intact, intact.length + 30));

    c.restore("orders", "orders");

    c.expect(ORDERS, List.of("0=v0", "1=v1", "2=v2"));
  }

  public static void aMissedDeletionKeepsTheBatchesAfterAHoleAndItsRestoreNeedsConsent() {
    var c =
        deleteAfterCrash(intact -> {
          byte[] damaged = intact.clone();
          damaged[intact.length / 2] ^= 1;
          return damaged;
        });
    Map<Path, String> before = contents(c);

    assertThatThrownBy(() -> c.restore("orders", "copy")).hasMessageContaining("loses-records");
    c.restore("orders", "copy", "loses-records");

    c.expect(COPY, List.of("0=v0"));
    assertThat(contents(c)).isEqualTo(before);
  }

  /// Broker 3 misses the deletion of its three records, and returns with a damaged segment.
  private static TrashCluster deleteAfterCrash(UnaryOperator<byte[]> damage) {
    // A replay of the journal would repair it.
    var c = new TrashCluster(3, Map.of(), Map.of("write.caching", "true"));
    c.place(ORDERS, 3);
    c.write(3);
    c.node(3).kill();
    c.run(3);
    c.reconnect();
    c.delete("orders");
    Path segment =
        copies(c).stream().filter(it -> it.toString().endsWith(".log")).findAny().orElseThrow();
    byte[] damaged = damage.apply(c.node(3).machine().disk().peek(segment));
    c.node(3).beforeNextStart(it -> it.overwrite(segment, damaged));
    Map<Path, String> expected = contents(c);
    expected.put(segment.getFileName(), HexFormat.of().formatHex(damaged));

    c.startStoppedNodes();

    assertThat(c.causes()).containsExactly("topic_deletion");
    assertThat(contents(c)).isEqualTo(expected);
    return c;
  }

  /// By name, the files of broker 3's copy that hold or index records.
  private static Map<Path, String> contents(TrashCluster c) {
    Map<Path, String> contents = new TreeMap<>();
    copies(c).stream()
        .filter(it -> it.toString().matches(".*(log|index|checkpoint)"))
        .forEach(it ->
            contents.put(
                it.getFileName(), HexFormat.of().formatHex(c.node(3).machine().disk().peek(it))));
    return contents;
  }

  /// Broker 3 is down, and has the only copy.
  private static void returnAfterUnrecordedElection(TrashCluster c) {
    c.place(ORDERS, 1, 2);
    c.reconnect();
    c.site.send(AdminRequests.elect(ElectionType.UNCLEAN, "orders", 0));
    c.run(3);
    c.write(10);
    forgetUncleanElections(c);
    c.startStoppedNodes();
    c.run(10);
  }

  private static void forgetUncleanElections(TrashCluster c) {
    var image = c.site.cluster.image();
    var elections = MetadataTable.of(TableRegistry.UNCLEAN_ELECTIONS, Codec.STRING, Codec.STRING);
    for (Put removal : elections.replaceAll(image, Map.of())) {
      var forget = LinkUpdate.of(removal).toRequest();
      c.site.cluster.nodes().stream()
          .filter(it -> it != c.node(3))
          .forEach(it -> c.admin.sendToController(it.name(), forget));
    }
    c.run(1);
    assertThat(elections.keys(c.site.cluster.image())).isEmpty();
  }

  private static List<String> strays(TrashCluster c, int broker) {
    return c.node(broker).machine().disk().filesBelow(Path.of("/")).stream()
        .map(Path::toString)
        .filter(file -> file.contains("orders-0.") && file.contains("-stray"))
        .toList();
  }

  public static void aStrayReplicaIsReportedAndExpiresWithItsTopic() {
    var c = new TrashCluster(3, Map.of("trash.retention.ms", "10000"), Map.of());
    c.write(5);
    c.stop(3);
    c.place(ORDERS, 1);
    c.startStoppedNodes();
    c.run(15);
    assertThat(unusedBytes(c, "stray")).isPositive();
    assertThat(c.problems().toString()).contains("space_unused", "-stray");

    c.delete("orders");
    assertThat(copies(c)).isNotEmpty();
    c.run(12);
    assertThat(copies(c)).isEmpty();
  }
}
