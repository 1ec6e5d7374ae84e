package io.millrace.simulation;

import io.millrace.simulation.scene.ActiveActiveScenes;
import io.millrace.simulation.scene.ChainScenes;
import io.millrace.simulation.scene.ClosedCutScenes;
import io.millrace.simulation.scene.DeletedLinkScenes;
import io.millrace.simulation.scene.DeletedSwitchScenes;
import io.millrace.simulation.scene.GroupOwnerScenes;
import io.millrace.simulation.scene.IncompleteMirrorScenes;
import io.millrace.simulation.scene.LastBatchScenes;
import io.millrace.simulation.scene.LeaseScenes;
import io.millrace.simulation.scene.LedgerScenes;
import io.millrace.simulation.scene.LinkPermissionScenes;
import io.millrace.simulation.scene.LinkSecurityScenes;
import io.millrace.simulation.scene.LinkStorageScenes;
import io.millrace.simulation.scene.LinkedUndoScenes;
import io.millrace.simulation.scene.LostHistoryScenes;
import io.millrace.simulation.scene.MirrorGuardScenes;
import io.millrace.simulation.scene.MirrorScenes;
import io.millrace.simulation.scene.ReviewScenes;
import io.millrace.simulation.scene.SwitchOffsetScenes;
import io.millrace.simulation.scene.SwitchScenes;
import io.millrace.simulation.scene.TailScenes;
import io.millrace.simulation.scene.ThirdClusterScenes;
import io.millrace.simulation.scene.UndoneHealingScenes;
import io.millrace.simulation.scene.UnreadableSegmentScenes;
import io.millrace.simulation.scene.WorkerScenes;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/// Directed simulations of several clusters. `-Dsimulation.scene=REGEX` selects scenes by name.
class LinkScenesTest {

  @TestFactory
  Stream<DynamicTest> scenes() {
    return SharedLoader.scenes(
        ActiveActiveScenes.class,
        WorkerScenes.class,
        ClosedCutScenes.class,
        LeaseScenes.class,
        LedgerScenes.class,
        MirrorScenes.class,
        MirrorGuardScenes.class,
        ReviewScenes.class,
        GroupOwnerScenes.class,
        LinkPermissionScenes.class,
        SwitchScenes.class,
        SwitchOffsetScenes.class,
        DeletedSwitchScenes.class,
        DeletedLinkScenes.class,
        IncompleteMirrorScenes.class,
        LinkedUndoScenes.class,
        LinkStorageScenes.class,
        ChainScenes.class,
        LostHistoryScenes.class,
        LastBatchScenes.class,
        UndoneHealingScenes.class,
        UnreadableSegmentScenes.class,
        TailScenes.class,
        ThirdClusterScenes.class,
        LinkSecurityScenes.class);
  }
}
