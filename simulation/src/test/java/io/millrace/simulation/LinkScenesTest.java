package io.millrace.simulation;

import static io.millrace.simulation.SharedLoader.RUNS;

import io.millrace.simulation.scene.ClosedCutScenes;
import io.millrace.simulation.scene.DeletedLinkScenes;
import io.millrace.simulation.scene.GroupOwnerScenes;
import io.millrace.simulation.scene.IncompleteMirrorScenes;
import io.millrace.simulation.scene.LeaseScenes;
import io.millrace.simulation.scene.LedgerScenes;
import io.millrace.simulation.scene.LinkPermissionScenes;
import io.millrace.simulation.scene.LinkSecurityScenes;
import io.millrace.simulation.scene.LinkStorageScenes;
import io.millrace.simulation.scene.LostHistoryScenes;
import io.millrace.simulation.scene.MirrorGuardScenes;
import io.millrace.simulation.scene.MirrorScenes;
import io.millrace.simulation.scene.ReviewScenes;
import io.millrace.simulation.scene.SeparateClusterScenes;
import io.millrace.simulation.scene.SwitchScenes;
import io.millrace.simulation.scene.ThirdClusterScenes;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Comparator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Directed simulations of several clusters. `-Dsimulation.scene=REGEX` selects scenes by name.
@Tag("slow")
class LinkScenesTest {

  static Stream<Method> scenes() {
    Pattern selected = Pattern.compile(System.getProperty("simulation.scene", ""));
    return Stream.of(
            SeparateClusterScenes.class,
            ClosedCutScenes.class,
            LeaseScenes.class,
            LedgerScenes.class,
            MirrorScenes.class,
            MirrorGuardScenes.class,
            ReviewScenes.class,
            GroupOwnerScenes.class,
            LinkPermissionScenes.class,
            SwitchScenes.class,
            DeletedLinkScenes.class,
            IncompleteMirrorScenes.class,
            LinkStorageScenes.class,
            LostHistoryScenes.class,
            ThirdClusterScenes.class,
            LinkSecurityScenes.class)
        .flatMap(scenes -> Arrays.stream(scenes.getDeclaredMethods()))
        .filter(method -> Modifier.isPublic(method.getModifiers()))
        .filter(method -> selected.matcher(method.toString()).find())
        .sorted(Comparator.comparing(Method::getName));
  }

  @ParameterizedTest
  @MethodSource("scenes")
  void theChecksOfASceneHold(Method scene) {
    RUNS.call(scene.getDeclaringClass(), scene.getName(), new Class<?>[0]);
  }
}
