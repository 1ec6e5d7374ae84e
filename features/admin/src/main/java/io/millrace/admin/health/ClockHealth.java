package io.millrace.admin.health;

import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.api.Operation;
import io.millrace.admin.report.ClockStatus;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Finds nodes with a wrong clock, and brokers that have paused expiry.
final class ClockHealth {
  private static final String SYNCHRONIZE = "Synchronize the clock with a time server.";

  private ClockHealth() {}

  static FeatureCheck<?, ?> check() {
    return new FeatureCheck<>(
        "clocks", ClockStatus.OPERATION, new Operation.NoParameters(), ClockHealth::problems);
  }

  private static List<Problem> problems(ClusterReport<ClockStatus> report) {
    Map<Integer, Problem> byNode = new TreeMap<>();
    report
        .brokers()
        .forEach((broker, status) -> {
          if (status.expiryPaused()) {
            String text =
                status.reason(broker) + ", so broker " + broker + " expires and compacts nothing";
            byNode.put(broker, problem(broker, text, remedy(status)));
          }
          // Dedicated controllers have no report of their own.
          for (ClockStatus.Skew skew : status.skews()) {
            byNode.putIfAbsent(skew.node(), problem(skew.node(), skew.describe(), SYNCHRONIZE));
          }
        });
    return List.copyOf(byNode.values());
  }

  private static String remedy(ClockStatus status) {
    if (!status.skews().isEmpty()) {
      return SYNCHRONIZE;
    }
    return status.jumpMs() == 0
        ? "Start the other nodes, and let this one reach the controller listener of every voter. If they are gone for good, check its clock and restart it."
        : "Correct the clock now. If the new time is right, wait or restart the node.";
  }

  private static Problem problem(int node, String text, String remedy) {
    return Problem.of(ProblemKind.CLOCK, text, remedy).at(List.of(node));
  }
}
