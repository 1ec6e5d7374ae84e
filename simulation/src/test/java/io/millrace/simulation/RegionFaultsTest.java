package io.millrace.simulation;

import static io.millrace.simulation.SharedLoader.RUNS;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.simulation.scene.IsolationScenes;
import io.millrace.simulation.scene.RegionScenes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Clusters that span three regions.
@Tag("slow")
class RegionFaultsTest {

  @ParameterizedTest
  @ValueSource(
      strings = {
        "writesResumeWhenTwoRegionsLoseEachOther",
        "writesResumeWhenOneDirectionFails",
        "aSlowLinkChangesNoIsr",
        "anUnstableLinkShrinksTheIsrOnce",
        "withoutRacksOnlyTheLagTimeShrinksTheIsr"
      })
  void theChecksOfASceneHold(String scene) {
    RUNS.call(RegionScenes.class, scene, new Class<?>[0]);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "transactionsResumeWhenTwoRegionsLoseEachOther",
        "transactionsResumeWhenARegionIsCutOff",
        "theLastBrokerKeepsItsClientsWhenTheOthersCrash",
        "theLastBrokerKeepsServingWhenTheOthersFreeze",
        "aReplacedCoordinatorGivesNoFinalResponse",
        "anOvertakenMarkerIsRejected"
      })
  void clientsReachEveryBrokerDuringAFailure(String scene) {
    RUNS.call(IsolationScenes.class, scene, new Class<?>[0]);
  }

  @Test
  void healthLocatesADedicatedController() {
    RUNS.call(RegionScenes.class, "healthLocatesADedicatedController", new Class<?>[0]);
  }

  @ParameterizedTest
  @CsvSource({"1, 3, fsync", "2, 5, page-cache"})
  void aClusterSurvivesFaultsWithResponsesInFlight(long seed, int nodes, String durability) {
    RunResult result =
        RUNS.run(
            seed,
            "regions=3 seconds=20 workloads=idempotent,unsafe,reader faults=kill,power,cut,cut-pair"
                + " nodes="
                + nodes
                + " durability="
                + durability);

    assertThat(result.failed())
        .as(() -> String.join("\n", result.story()) + "\n" + result.summary())
        .isFalse();
  }
}
