package io.millrace.simulation;

import static io.millrace.simulation.SharedLoader.RUNS;

import io.millrace.simulation.scene.HotKeyScenes;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HotKeysTest {
  @ParameterizedTest
  @ValueSource(strings = {"keysExpireWithTheirTraffic", "anOldSampleIsNotAppliedToLaterTraffic"})
  void passes(String scene) {
    RUNS.call(HotKeyScenes.class, scene, new Class<?>[0]);
  }
}
