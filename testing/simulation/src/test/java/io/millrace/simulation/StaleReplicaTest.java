package io.millrace.simulation;

import static io.millrace.simulation.SharedLoader.RUNS;

import io.millrace.simulation.scene.LostFileScenes;
import io.millrace.simulation.scene.RestoreScenes;
import java.util.Collections;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Replicas that were restored from a snapshot, or have lost files.
class StaleReplicaTest {

  @ParameterizedTest
  @CsvSource({
    "running, /data, kill, 2",
    "running, /data, power, 2",
    "running, /data, stop, 2",
    "stopped, /data, kill, 2",
    "stopped, /data, stop, 1",
    "running, /data/orders-0, kill, 1",
    "stopped, /data/orders-0, stop, 2"
  })
  void allRecordsSurviveARestore(String taken, String path, String how, String minInSync) {
    run(RestoreScenes.class, "allRecordsSurvive", taken, path, how, minInSync);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "theSnapshotEndsBeforeTheLogStart",
        "aRepairWaitsForAColdFollower",
        "aCopyWaitsForAColdFollower",
        "anUncleanElectionOfAnEmptyReplicaKeepsTheRecords",
        "anOperatorEndsTheWaitAndTheFollowerSavesItsRecords",
        "aReplicaThatRestoredMetadataMakesEligibleCopiesBeforeItLeads",
        "aNewReplicaDoesNotEndTheWait",
        "aReplicaThatWasInSyncAgainLeadsAtOnce"
      })
  void aRestoreScenePasses(String scene) {
    run(RestoreScenes.class, scene);
  }

  @ParameterizedTest
  @ValueSource(strings = {"reassignment", "reset", "pause", "stop"})
  void anInterruptedCopyContinues(String event) {
    run(RestoreScenes.class, "anInterruptedCopyContinues", event);
  }

  @ParameterizedTest
  @CsvSource({
    "0, all, stop",
    "100, log, kill",
    "100, half, power",
    "200, empty, stop",
    "300, all, stop",
    "300, half, kill",
    "100, checkpoints, stop",
    "100, manifest, stop",
    "200, manifest, kill",
    "100, all, running",
    "0, half, running",
    "300, log, running"
  })
  void aGapIsRefusedAndRepaired(String segment, String loss, String how) {
    run(LostFileScenes.class, "aGapIsRefusedAndRepaired", segment, loss, how);
  }

  @ParameterizedTest
  @CsvSource({
    "leader, 0, manifest, stop",
    "leader, 55, manifest, kill",
    "leader, 0, checkpoints, power",
    "follower, 55, manifest, stop",
    "follower, 55, checkpoints, kill"
  })
  void anUnlistedHeadIsRegained(String role, String start, String loss, String how) {
    run(LostFileScenes.class, "anUnlistedHeadIsRegained", role, start, loss, how);
  }

  @ParameterizedTest
  @CsvSource({"0", "100"})
  void aTieredHeadIsRegainedBeforeItsUpload(String offloaded) {
    run(LostFileScenes.class, "aTieredHeadIsRegainedBeforeItsUpload", offloaded);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "anUnlinkedActiveSegmentIsWrittenBack",
        "theLostSegmentSpansTheLogStart",
        "aFollowerWithoutItsUnflushedHeadCopiesTheLeader",
        "aCompactedSegmentIsRepairedFromAnUncompactedOne",
        "aCompactedSegmentIsRepairedAfterAPolicyChange"
      })
  void aLostFileScenePasses(String scene) {
    run(LostFileScenes.class, scene);
  }

  private static void run(Class<?> scenes, String scene, Object... arguments) {
    RUNS.call(
        scenes,
        scene,
        Collections.nCopies(arguments.length, String.class).toArray(Class<?>[]::new),
        arguments);
  }

  @Test
  void aHeadIsRegainedBeforeItsLogMoves() {
    run(LostFileScenes.class, "aHeadIsRegainedBeforeItsLogMoves");
  }

  @Test
  void aHeadIsRegainedAfterTieringIsEnabled() {
    run(LostFileScenes.class, "aHeadIsRegainedAfterTieringIsEnabled");
  }
}
