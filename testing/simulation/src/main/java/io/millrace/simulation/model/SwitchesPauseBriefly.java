package io.millrace.simulation.model;

import static io.millrace.simulation.program.Step.MS;
import static io.millrace.simulation.program.Step.SECOND;

import io.millrace.admin.link.LinkState;
import io.millrace.admin.link.LinkStatus;
import io.millrace.simulation.audit.InvariantBroken;
import io.millrace.simulation.program.Step;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Without faults and other commands, a planned switch keeps its source fenced for at most 3 s plus
/// its round trips, whatever the clients do.
final class SwitchesPauseBriefly {
  private static final long MAX_PAUSE_NANOS = 3 * SECOND;
  private static final int MAX_ROUND_TRIPS = 60;
  private static final Set<String> UNDISTURBED =
      Set.of(
          "links/reverse",
          "links/failover",
          "links/create",
          Step.STOP_CLIENT,
          Step.ADD_TOPICS,
          Step.ADD_REGION);

  /// By cluster and link, when the status first showed the fence.
  private final Map<List<String>, Long> sinceNanos = new HashMap<>();

  void check(Model model, String cluster, long askedNanos, LinkStatus link) {
    List<String> key = List.of(cluster, link.link().name());
    if (link.state() != LinkState.FENCED) {
      sinceNanos.remove(key);
      return;
    }
    long pauseNanos = askedNanos - sinceNanos.computeIfAbsent(key, _ -> model.nanos.getAsLong());
    if (pauseNanos > MAX_PAUSE_NANOS + MAX_ROUND_TRIPS * MS * model.program.roundTripMs()
        && model.program.steps().stream().map(Step::action).allMatch(UNDISTURBED::contains)
        && model.program.scenario().faults().isEmpty()
        && model.operator.followedRunbook()) {
      throw new InvariantBroken(
          SwitchesPauseBriefly.class,
          cluster
              + " has refused the writes of "
              + link.link().name()
              + " for "
              + Step.seconds(pauseNanos)
              + " s");
    }
  }
}
