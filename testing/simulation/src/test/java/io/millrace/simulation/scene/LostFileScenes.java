package io.millrace.simulation.scene;

import static io.millrace.simulation.scene.ReplicaPair.FOLDER;
import static io.millrace.simulation.scene.ReplicaPair.ID;
import static io.millrace.simulation.scene.ReplicaPair.replica;
import static io.millrace.simulation.scene.Stage.check;

import io.millrace.log.PartitionLog;
import io.millrace.log.format.LogFiles;
import io.millrace.log.format.SegmentManifest;
import io.millrace.simulation.bucket.Bucket;
import io.millrace.simulation.client.admin.AdminRequests;
import io.millrace.simulation.cluster.DiskChange;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.simulation.link.LinkedClusters;
import io.millrace.simulation.tier.TieredWork;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.protocol.Errors;

/// The leader loses files of one of four segments, while the intact replica is down. These scenes
/// need the simulator's class loader.
public final class LostFileScenes {

  private LostFileScenes() {}

  /// @param loss `log`, the log and the `manifest`, `all` files of the segment, `empty`, `half`, or
  ///   all with the `checkpoints`
  /// @param how `running`, or see [ReplicaPair#end]
  public static void aGapIsRefusedAndRepaired(String segment, String loss, String how) {
    ReplicaPair pair = fourSegments();
    long base = Long.parseLong(segment);
    pair.end(pair.second, "stop");
    if (how.equals("running")) {
      lose(base, loss).applyTo(pair.first.machine());
      pair.run(6);
    } else {
      pair.first.beforeNextStart(lose(base, loss));
      // The first start must not erase the evidence.
      for (int i = 0; i < 2; i++) {
        pair.end(pair.first, how);
        pair.start(pair.first);
      }
    }
    // After a power failure, the client first has to find its connection broken.
    if (replica(pair.first).isLeader() && !how.equals("power")) {
      short error =
          pair.site.fetch(ID, base + 90, IsolationLevel.READ_UNCOMMITTED).data().errorCode();
      check(
          error == Errors.KAFKA_STORAGE_ERROR.code(),
          "a read in the gap returns " + Errors.forCode(error));
    }
    expectRepair(pair, pair.written);
  }

  public static void anUnlinkedActiveSegmentIsWrittenBack() {
    ReplicaPair pair = fourSegments();
    pair.end(pair.second, "stop");
    pair.write(10);
    lose(replica(pair.first).hosted().log().activeSegmentBaseOffset(), "all")
        .applyTo(pair.first.machine());
    pair.write(10);
    pair.run(6);
    pair.end(pair.first, "kill");
    pair.start(pair.first);
    expectRepair(pair, pair.written);
  }

  public static void aFollowerWithoutItsUnflushedHeadCopiesTheLeader() {
    ReplicaPair pair = new ReplicaPair(1);
    pair.set("segment.ms", "1000");
    pair.write(10);
    pair.run(2);
    pair.write(10);
    pair.end(pair.second, "power");
    pair.second.beforeNextStart(lose(0, "all"));
    expectRepair(pair, pair.written);
    check(replica(pair.second).logStartOffset() == 0, "the follower lacks the first records");
  }

  /// @param role of the replica that loses its first segment and the manifest
  /// @param start the log start offset
  /// @param loss `manifest`, or `checkpoints` to lose leader epochs and producer snapshots too
  public static void anUnlistedHeadIsRegained(String role, String start, String loss, String how) {
    ReplicaPair pair = fourSegments();
    int offset = Integer.parseInt(start);
    pair.admin.deleteRecords(ID, offset).maybeThrow();
    boolean leads = role.equals("leader");
    SimulatedNode damaged = leads ? pair.first : pair.second;
    SimulatedNode intact = leads ? pair.second : pair.first;
    if (!leads) {
      pair.end(damaged, how);
    }
    pair.end(intact, "stop");
    if (leads) {
      pair.end(damaged, how);
    }
    damaged.beforeNextStart(disk -> {
      disk.delete(FOLDER.resolve(SegmentManifest.NAME));
      lose(0, loss).apply(disk);
    });
    pair.start(damaged);
    // Neither checkpoints, retention checks nor a restart may confirm the inferred offset.
    pair.run(70);
    pair.end(damaged, how);
    pair.start(damaged);
    pair.start(intact);
    pair.run(10);
    pair.expect(pair.written.subList(offset, 400));
    pair.write(10);
    check(replica(intact).logStartOffset() == offset, "the intact replica has deleted records");

    pair.end(damaged, how);
    pair.start(damaged);
    pair.expect(pair.written.subList(offset, 410));
    PartitionLog log = replica(damaged).hosted().log();
    check(log.logStartOffset() == offset && log.inventory().isComplete(), "the head is missing");
    check(log.epochs().epochForOffset(offset) == 0, "the head has no leader epoch");
  }

  /// @param offloaded how many records are in the store, before the lost segment
  public static void aTieredHeadIsRegainedBeforeItsUpload(String offloaded) {
    ReplicaPair pair = pairWithStore();
    LinkedClusters clusters = pair.clusters;
    pair.set("remote.storage.enable", "true");
    pair.set("local.retention.bytes", "1");
    int base = Integer.parseInt(offloaded);
    pair.write(base);
    pair.run(2);
    pair.write(10);
    clusters.await(
        "the offload", () -> localStart(pair.first) >= base && localStart(pair.second) >= base);
    pair.set("local.retention.bytes", "-2");
    pair.set("remote.log.copy.disable", "true");
    for (int i = 0; i < 3; i++) {
      pair.write(100);
      pair.run(2);
    }
    long lost = replica(pair.first).remoteLog().lastOffset() + 1;
    check(lost == localStart(pair.first), "the first local segment is uploaded");
    pair.end(pair.second, "stop");
    pair.end(pair.first, "stop");
    pair.first.beforeNextStart(lose(lost, "all"));
    pair.first.beforeNextStart(disk -> disk.delete(FOLDER.resolve(SegmentManifest.NAME)));
    pair.start(pair.first);
    pair.set("remote.log.copy.disable", "false");
    pair.run(10);

    pair.start(pair.second);
    clusters.await("the upload", () -> replica(pair.first).remoteLog().lastOffset() > lost + 100);
    expectRepair(pair, pair.written);
  }

  public static void aHeadIsRegainedAfterTieringIsEnabled() {
    ReplicaPair pair = pairWithStore();
    loseHeadAndManifest(pair);
    pair.set("remote.storage.enable", "true");
    pair.run(10);
    pair.start(pair.second);
    pair.clusters.await("the upload", () -> replica(pair.first).remoteLog().lastOffset() > 200);
    expectRepair(pair, pair.written);
  }

  public static void aHeadIsRegainedBeforeItsLogMoves() {
    var settings = Map.of("log.dirs", "/data,/data2", "log.journal.bytes", "1048576");
    ReplicaPair pair = new ReplicaPair(1, new LinkedClusters(2, 1, settings, "east"));
    pair.set("segment.ms", "1000");
    move(pair, "/data");
    loseHeadAndManifest(pair);
    move(pair, "/data2");
    expectRepair(pair, pair.written);
    pair.clusters.await(
        "the move", () -> replica(pair.first).hosted().directory().path().endsWith("data2"));
    pair.expect(pair.written);
  }

  private static void move(ReplicaPair pair, String path) {
    pair.site.send(pair.first, AdminRequests.move(ID, path));
    pair.run(10);
  }

  private static ReplicaPair pairWithStore() {
    Map<String, String> settings = new TreeMap<>(TieredWork.SETTINGS);
    settings.putAll(
        Map.of(
            "log.journal.bytes",
            "1048576",
            "log.initial.task.delay.ms",
            "0",
            "rlmm.config.remote.log.metadata.topic.replication.factor",
            "3",
            "rlmm.config.remote.log.metadata.topic.min.isr",
            "1"));
    var clusters = new LinkedClusters(2, 1, settings, "east");
    var bucket = new Bucket(_ -> {});
    clusters.objectStores(_ -> bucket);
    ReplicaPair pair = new ReplicaPair(1, clusters);
    pair.set("segment.ms", "1000");
    return pair;
  }

  private static long localStart(SimulatedNode node) {
    return replica(node).hosted().log().localStartOffset();
  }

  public static void theLostSegmentSpansTheLogStart() {
    ReplicaPair pair = fourSegments();
    pair.admin.deleteRecords(ID, 55).maybeThrow();
    loseFirstSegment(pair, "all");
    expectRepair(pair, pair.written.subList(55, 400));
  }

  public static void aCompactedSegmentIsRepairedFromAnUncompactedOne() {
    ReplicaPair pair = compactFirstReplica();
    loseFirstSegment(pair, "all");
    expectRepair(pair, pair.written);
  }

  public static void aCompactedSegmentIsRepairedAfterAPolicyChange() {
    ReplicaPair pair = compactFirstReplica();
    pair.set("cleanup.policy", "delete");
    pair.run(60);
    pair.end(pair.second, "stop");
    pair.end(pair.first, "stop");
    pair.first.beforeNextStart(disk -> {
      Path log = LogFiles.file(FOLDER, 0, LogFiles.LOG);
      disk.replace(log, new byte[disk.read(log).length]);
    });
    pair.start(pair.first);
    pair.start(pair.second);
    replica(pair.first).suspect(0);
    pair.run(10);
    check(replica(pair.first).isLeader(), "the intact replica leads");
    pair.expect(pair.written);
  }

  private static ReplicaPair compactFirstReplica() {
    ReplicaPair pair = new ReplicaPair(1);
    pair.end(pair.second, "stop");
    pair.second.configure(Map.of("log.cleaner.backoff.ms", "3600000"));
    pair.start(pair.second);
    pair.set("cleanup.policy", "compact");
    pair.set("segment.ms", "1000");
    for (int i = 0; i < 10; i++) {
      pair.writeBatch(0);
    }
    pair.run(2);
    pair.write(10);
    pair.run(15);
    pair.expect(pair.written.subList(90, 110));
    pair.first.configure(Map.of("log.cleaner.backoff.ms", "3600000"));
    return pair;
  }

  private static void writeFourSegments(ReplicaPair pair) {
    for (int i = 0; i < 4; i++) {
      pair.write(100);
      pair.run(2);
    }
  }

  private static void loseHeadAndManifest(ReplicaPair pair) {
    writeFourSegments(pair);
    loseFirstSegment(pair, "manifest");
    check(replica(pair.first).hosted().log().head().isStartInferred(), "the start is confirmed");
  }

  private static void loseFirstSegment(ReplicaPair pair, String loss) {
    pair.end(pair.second, "stop");
    pair.end(pair.first, "stop");
    pair.first.beforeNextStart(lose(0, loss));
    pair.start(pair.first);
  }

  private static void expectRepair(ReplicaPair pair, List<String> values) {
    pair.start(pair.second);
    pair.expect(values);
    pair.clusters.await(
        "the log is complete", () -> replica(pair.first).hosted().log().inventory().isComplete());
    check(replica(pair.first).isLeader(), "the intact replica was read");
    pair.write(10);
  }

  private static ReplicaPair fourSegments() {
    ReplicaPair pair = new ReplicaPair(1);
    pair.set("segment.ms", "1000");
    writeFourSegments(pair);
    // Until the idle files are closed.
    pair.run(30);
    return pair;
  }

  private static DiskChange lose(long base, String loss) {
    Path log = LogFiles.file(FOLDER, base, LogFiles.LOG);
    return disk -> {
      byte[] bytes = disk.read(log);
      switch (loss) {
        case "log" -> disk.delete(log);
        case "manifest" -> {
          disk.delete(log);
          disk.delete(FOLDER.resolve(SegmentManifest.NAME));
        }
        case "empty" -> disk.replace(log, new byte[0]);
        case "half" -> disk.replace(log, Arrays.copyOf(bytes, bytes.length / 2 + 70));
        default -> {
          for (Path file : disk.filesBelow(Path.of("/data"))) {
            String name = file.getFileName().toString();
            if ((file.startsWith(FOLDER) && LogFiles.offsetOf(name) == base)
                || (loss.equals("checkpoints")
                    && (name.endsWith("-offset-checkpoint")
                        || (file.startsWith(FOLDER) && name.matches(".*(snapshot|checkpoint)"))))) {
              disk.delete(file);
            }
          }
        }
      }
      disk.syncDirectory(FOLDER);
    };
  }
}
