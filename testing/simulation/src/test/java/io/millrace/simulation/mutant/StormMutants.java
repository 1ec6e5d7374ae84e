package io.millrace.simulation.mutant;

import java.util.List;
import java.util.Set;

/// Bugs that let one application harm the others.
final class StormMutants {
  private static final String STORMS = "seconds=6 faults=none workloads=storms nodes=";

  private StormMutants() {}

  static List<Mutant> all() {
    return List.of(
        storm(
            "a busy loop serves requests as they arrive",
            1,
            Edit.in("runtime.scheduling.LoopScheduler", "mayRun").returns(true)),
        storm(
            "coordinators accept any number of ids",
            1,
            Edit.in("coordination.shard.ShardCharges", "admits").returns(true)),
        storm(
            "coordinators reserve nothing for a failover",
            3,
            Edit.in("runtime.budget.Budget", "reserveFor").isEmpty()),
        storm(
            "all applications share one account",
            1,
            Edit.in("runtime.Application", "name").returns("all")));
  }

  private static Mutant storm(String name, int nodes, Edit edit) {
    return Mutant.of("in a storm, " + name, STORMS + nodes, edit)
        .caught(1, Set.of("OthersContinue"));
  }
}
