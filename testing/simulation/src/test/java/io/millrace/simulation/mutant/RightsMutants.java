package io.millrace.simulation.mutant;

import static io.millrace.simulation.mutant.Edit.in;

import java.util.List;
import java.util.Set;

/// Bugs of who may do what.
final class RightsMutants {

  private static final Set<String> HELD = Set.of("RightsHeld");
  private static final String SCENARIO =
      "nodes=3 seconds=10 workloads=idempotent,reader,stranger faults=kill";

  private RightsMutants() {}

  static List<Mutant> all() {
    return List.of(
        Mutant.of(
                "a connection keeps a right that was taken",
                SCENARIO,
                in("server.NodeAuthorizer", "follower").doesNotCall("onAcls"))
            .caught(1, HELD),
        Mutant.of(
                "a fetch is answered without asking for rights",
                SCENARIO,
                in("server.api.data.AllowedTopics", "allows").returns(true))
            .caught(1, HELD));
  }
}
