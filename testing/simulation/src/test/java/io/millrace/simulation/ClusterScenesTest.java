package io.millrace.simulation;

import io.millrace.simulation.coordinator.ClockScenes;
import io.millrace.simulation.coordinator.CompletionScenes;
import io.millrace.simulation.coordinator.FullDiskScenes;
import io.millrace.simulation.coordinator.UnreadableScenes;
import io.millrace.simulation.identity.CopyScenes;
import io.millrace.simulation.identity.QuorumRecoveryScenes;
import io.millrace.simulation.identity.RestoreScenes;
import io.millrace.simulation.scene.BackupScenes;
import io.millrace.simulation.scene.BusyLoopScenes;
import io.millrace.simulation.scene.ClockJumpScenes;
import io.millrace.simulation.scene.CollectorScenes;
import io.millrace.simulation.scene.CollectorStopScenes;
import io.millrace.simulation.scene.CrashedReplicaScenes;
import io.millrace.simulation.scene.DelayedUndoScenes;
import io.millrace.simulation.scene.DroppedPacketScenes;
import io.millrace.simulation.scene.ErasureScenes;
import io.millrace.simulation.scene.FailedRecordScenes;
import io.millrace.simulation.scene.FencingScenes;
import io.millrace.simulation.scene.ForwardingScenes;
import io.millrace.simulation.scene.GrowthScenes;
import io.millrace.simulation.scene.InterruptedUndoScenes;
import io.millrace.simulation.scene.InterventionCostScenes;
import io.millrace.simulation.scene.IsolatedCoordinatorScenes;
import io.millrace.simulation.scene.LeaderLeaseScenes;
import io.millrace.simulation.scene.MemberRecordScenes;
import io.millrace.simulation.scene.MetadataBackupScenes;
import io.millrace.simulation.scene.MissedDeletionScenes;
import io.millrace.simulation.scene.MissingKeyScenes;
import io.millrace.simulation.scene.OrderScenes;
import io.millrace.simulation.scene.PausedLeaderScenes;
import io.millrace.simulation.scene.QueueScenes;
import io.millrace.simulation.scene.RejoinScenes;
import io.millrace.simulation.scene.RepairScenes;
import io.millrace.simulation.scene.RestoreSourceScenes;
import io.millrace.simulation.scene.RollingRestartScenes;
import io.millrace.simulation.scene.SafeRestoreScenes;
import io.millrace.simulation.scene.SettingLimitScenes;
import io.millrace.simulation.scene.SilentPeerScenes;
import io.millrace.simulation.scene.SlowLinkScenes;
import io.millrace.simulation.scene.ThrottleScenes;
import io.millrace.simulation.scene.TierRecoveryScenes;
import io.millrace.simulation.scene.TopicNameScenes;
import io.millrace.simulation.scene.TrashLimitScenes;
import io.millrace.simulation.scene.TrashPowerScenes;
import io.millrace.simulation.scene.TrashScenes;
import io.millrace.simulation.scene.TrashTransactionScenes;
import io.millrace.simulation.scene.UndoScenes;
import io.millrace.simulation.scene.UndoneElectionScenes;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/// Directed simulations of coordinators, the trash and recovery.
class ClusterScenesTest {
  @TestFactory
  Stream<DynamicTest> coordinators() {
    return SharedLoader.scenes(
        ClockScenes.class, CompletionScenes.class, FullDiskScenes.class, UnreadableScenes.class);
  }

  @TestFactory
  Stream<DynamicTest> growth() {
    return SharedLoader.scenes(GrowthScenes.class);
  }

  @TestFactory
  Stream<DynamicTest> repairs() {
    return SharedLoader.scenes(RepairScenes.class);
  }

  @TestFactory
  Stream<DynamicTest> memberRecords() {
    return SharedLoader.scenes(MemberRecordScenes.class);
  }

  @TestFactory
  Stream<DynamicTest> topicNames() {
    return SharedLoader.scenes(TopicNameScenes.class);
  }

  @TestFactory
  Stream<DynamicTest> longDurations() {
    return SharedLoader.scenes(SettingLimitScenes.class).filter(ClusterScenesTest::isOfDurations);
  }

  @TestFactory
  Stream<DynamicTest> settingLimits() {
    return SharedLoader.scenes(SettingLimitScenes.class).filter(scene -> !isOfDurations(scene));
  }

  private static boolean isOfDurations(DynamicTest scene) {
    return scene.getDisplayName().startsWith("longDurations");
  }

  @TestFactory
  Stream<DynamicTest> undo() {
    return SharedLoader.scenes(UndoScenes.class);
  }

  @TestFactory
  Stream<DynamicTest> throttles() {
    return SharedLoader.scenes(ThrottleScenes.class);
  }

  @TestFactory
  Stream<DynamicTest> queues() {
    return SharedLoader.scenes(QueueScenes.class);
  }

  @TestFactory
  Stream<DynamicTest> orderedQueues() {
    return SharedLoader.scenes(OrderScenes.class);
  }

  @TestFactory
  Stream<DynamicTest> failedRecords() {
    return SharedLoader.scenes(FailedRecordScenes.class);
  }

  @TestFactory
  Stream<DynamicTest> rejoining() {
    return SharedLoader.scenes(RejoinScenes.class);
  }

  @TestFactory
  Stream<DynamicTest> rollingRestart() {
    return SharedLoader.scenes(RollingRestartScenes.class);
  }

  @TestFactory
  Stream<DynamicTest> failureDetection() {
    return SharedLoader.scenes(
        FencingScenes.class,
        LeaderLeaseScenes.class,
        PausedLeaderScenes.class,
        SilentPeerScenes.class,
        SlowLinkScenes.class,
        IsolatedCoordinatorScenes.class,
        BusyLoopScenes.class);
  }

  @TestFactory
  Stream<DynamicTest> droppedPackets() {
    return SharedLoader.scenes(DroppedPacketScenes.class);
  }

  @TestFactory
  Stream<DynamicTest> crashedReplicas() {
    return SharedLoader.scenes(CrashedReplicaScenes.class);
  }

  @TestFactory
  Stream<DynamicTest> interventionCosts() {
    return SharedLoader.scenes(InterventionCostScenes.class);
  }

  @TestFactory
  Stream<DynamicTest> forwarding() {
    return SharedLoader.scenes(ForwardingScenes.class);
  }

  @TestFactory
  Stream<DynamicTest> tiering() {
    return SharedLoader.scenes(TierRecoveryScenes.class, UndoneElectionScenes.class);
  }

  @TestFactory
  Stream<DynamicTest> collector() {
    return SharedLoader.scenes(CollectorScenes.class, CollectorStopScenes.class);
  }

  @TestFactory
  Stream<DynamicTest> missingKeys() {
    return SharedLoader.scenes(MissingKeyScenes.class);
  }

  @TestFactory
  Stream<DynamicTest> trash() {
    return SharedLoader.scenes(
        TrashScenes.class,
        TrashLimitScenes.class,
        TrashPowerScenes.class,
        ErasureScenes.class,
        ClockJumpScenes.class,
        MissedDeletionScenes.class,
        SafeRestoreScenes.class,
        RestoreSourceScenes.class,
        DelayedUndoScenes.class,
        InterruptedUndoScenes.class,
        TrashTransactionScenes.class);
  }

  @TestFactory
  Stream<DynamicTest> identity() {
    return SharedLoader.scenes(RestoreScenes.class, CopyScenes.class, MetadataBackupScenes.class);
  }

  @TestFactory
  Stream<DynamicTest> recovery() {
    return SharedLoader.scenes(QuorumRecoveryScenes.class, BackupScenes.class);
  }
}
