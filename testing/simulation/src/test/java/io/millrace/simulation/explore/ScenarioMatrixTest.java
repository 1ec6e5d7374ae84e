package io.millrace.simulation.explore;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.simulation.generator.Programs;
import io.millrace.simulation.scenario.Durability;
import io.millrace.simulation.scenario.FaultKind;
import io.millrace.simulation.scenario.Scenario;
import io.millrace.simulation.scenario.Topology;
import io.millrace.simulation.scenario.Words;
import io.millrace.simulation.scenario.Workload;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ScenarioMatrixTest {

  private static final int SEEDS = 5_000;

  private final ScenarioMatrix matrix = ScenarioMatrix.WHOLE;

  @Test
  void everySizeMeetsEveryDurability() {
    Set<String> met = new TreeSet<>();
    for (long seed = 0; seed < SEEDS; seed++) {
      Scenario scenario = matrix.of(seed);
      met.add(scenario.nodes() + " " + scenario.durability());
    }
    assertThat(met)
        .containsExactly(
            "1 FSYNC",
            "1 PAGE_CACHE",
            "3 FSYNC",
            "3 PAGE_CACHE",
            "5 FSYNC",
            "5 PAGE_CACHE",
            "8 FSYNC",
            "8 PAGE_CACHE");
  }

  @Test
  void anUnrestrictedExplorationRepairsBesideUpgradesAndWithTiering() {
    assertThat(
            LongStream.range(0, SEEDS)
                .mapToObj(new ScenarioMatrix("")::of)
                .filter(Scenario::repairs))
        .hasSizeGreaterThan(SEEDS / 50)
        .anyMatch(it -> it.faults().contains(FaultKind.UPGRADE))
        .anyMatch(it -> !it.rackOf(1).isEmpty())
        .anyMatch(Scenario::isTiered);
  }

  @Test
  void mostSeedsSyncByDefault() {
    assertThat(LongStream.range(0, SEEDS).mapToObj(matrix::of))
        .filteredOn(it -> it.durability() == Durability.PAGE_CACHE)
        .hasSizeBetween(SEEDS / 5, SEEDS / 3);
  }

  @Test
  void everyKindOfFaultComesAloneWithBothDurabilities() {
    Set<String> alone = new TreeSet<>();
    for (long seed = 0; seed < 4 * SEEDS; seed++) {
      Scenario scenario = matrix.of(seed);
      if (scenario.nodes() == 3 && scenario.faults().size() <= 2) {
        scenario.faults().forEach(kind -> alone.add(kind + " " + scenario.durability()));
      }
    }
    for (FaultKind kind : FaultKind.general()) {
      for (Durability durability : Durability.values()) {
        assertThat(alone).contains(kind + " " + durability);
      }
    }
  }

  @Test
  void whatWasChosenIsKeptAndChangesNothingElse() {
    ScenarioMatrix five = new ScenarioMatrix("nodes=5");
    for (long seed = 0; seed < 100; seed++) {
      Scenario scenario = five.of(seed);
      assertThat(scenario.nodes()).isEqualTo(5);
      assertThat(scenario.durability()).isEqualTo(matrix.of(seed).durability());
    }
  }

  @Test
  void clientsWorkInManyCompaniesAndSomeProduceAndReadAlways() {
    int all = 0;
    Set<Set<Workload>> companies = new HashSet<>();
    for (long seed = 0; seed < SEEDS; seed++) {
      Scenario scenario = matrix.of(seed);
      all += scenario.workloads().equals(Workload.general()) ? 1 : 0;
      companies.add(scenario.workloads());
      assertThat(scenario.isBusy()).isTrue();
    }
    assertThat(all).isBetween(SEEDS * 2 / 10, SEEDS * 3 / 10);
    // Half of the seeds leave out any of the seven others.
    assertThat(companies).hasSizeGreaterThanOrEqualTo(1 << 7);
  }

  @Test
  void anUnrestrictedExplorationHasEveryTopologyAndTheDefaultTimers() {
    List<Scenario> drawn = LongStream.range(0, SEEDS).mapToObj(new ScenarioMatrix("")::of).toList();

    assertThat(drawn).extracting(Scenario::topology).contains(Topology.values());
    assertThat(drawn).anyMatch(it -> it.workloads().contains(Workload.STORMS));
    assertThat(drawn).anyMatch(Scenario::hasDefaultTimers).anyMatch(it -> !it.hasSharedTopics());
  }

  @Test
  void rareFaultsComeWithKillsThatARunCounts() {

    ScenarioMatrix chosen = new ScenarioMatrix("clusters=1 faults=membership");
    assertThat(chosen.of(5).faults()).containsExactly(FaultKind.KILL, FaultKind.MEMBERSHIP);
    for (long seed = 0; seed < SEEDS; seed++) {
      assertThat(matrix.of(seed).mayHaveFewFaults()).isFalse();
    }
  }

  @Test
  void mixedProgramsGetEveryFault() {
    var mixed = new ScenarioMatrix("workloads=mixed,operator");
    Set<String> missing = new TreeSet<>(Words.all(FaultKind.class));
    for (long seed = 0; seed < 1_000; seed++) {
      Programs.of(seed, mixed.of(seed).toString())
          .steps()
          .forEach(step -> missing.remove(step.action()));
    }
    assertThat(missing).as("needs five nodes").containsExactly("last-copy", "lost-broker");
  }
}
