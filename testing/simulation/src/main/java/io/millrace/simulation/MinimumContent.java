package io.millrace.simulation;

import io.millrace.simulation.audit.InvariantBroken;
import io.millrace.simulation.scenario.FaultKind;
import io.millrace.simulation.scenario.Scenario;

/// What a run must hold to count: chaos that keeps everybody from working proves nothing, and
/// neither does peace. A run that did too little fails, and says why it did.
///
/// Runs with clients or faults left out, as shrinking makes them, are not judged, nor are the
/// faults of a run that was asked for rare ones only: explorations have none such
/// ([io.millrace.simulation.explore.ScenarioMatrix]).
final class MinimumContent {

  private static final int PRODUCE_REQUESTS_IN_30_S = 200;
  private static final int FETCH_REQUESTS_IN_30_S = 100;

  /// One in three seconds is the average over runs; a single one may have half of it, since some
  /// are refused by the bounds of what the configuration survives.
  private static final int SECONDS_A_FAULT = 6;

  private final Scenario scenario;
  private int looks;
  private int withoutLeader;
  private int withoutNode;

  MinimumContent(Scenario scenario) {
    this.scenario = scenario;
  }

  /// Seen again and again during the chaos.
  ///
  /// @param up whether the process of any node runs
  /// @param led whether every partition has a leader
  void look(boolean up, boolean led) {
    looks++;
    withoutNode += up ? 0 : 1;
    withoutLeader += led ? 0 : 1;
  }

  /// @param drawn faults that were scheduled
  /// @param faults those of them that were done
  void check(long produceRequests, long fetchRequests, int drawn, int faults) {
    if (!scenario.isBusy() || !scenario.without().isEmpty()) {
      return;
    }
    if (scenario.possibleFaults().stream().anyMatch(FaultKind::isIncident)) {
      // One incident can exclude all clients and other faults for most of a run.
      return;
    }
    int seconds = scenario.seconds();
    String idle =
        String.format(
            "some partition had no leader in %d %% of the time, and no node ran in %d %%",
            percent(withoutLeader), percent(withoutNode));
    atLeast(due(PRODUCE_REQUESTS_IN_30_S), produceRequests, "produce requests", idle);
    atLeast(due(FETCH_REQUESTS_IN_30_S), fetchRequests, "fetch requests", idle);
    if (!scenario.possibleFaults().isEmpty() && !scenario.mayHaveFewFaults()) {
      atLeast(
          seconds / SECONDS_A_FAULT,
          faults,
          "faults",
          drawn + " were drawn, and the others would not have been survived");
    }
  }

  /// Nothing is due while faults keep all nodes down. Time without a leader is no excuse: the nodes
  /// may be to blame for it.
  private int due(int in30Seconds) {
    return in30Seconds * scenario.seconds() / 30 * (100 - percent(withoutNode)) / 100;
  }

  private int percent(int ofLooks) {
    return 100 * ofLooks / Math.max(1, looks);
  }

  private static void atLeast(int least, long found, String what, String why) {
    if (found < least) {
      throw new InvariantBroken(
          MinimumContent.class,
          String.format("%d %s, where %d are due: %s", found, what, least, why));
    }
  }
}
