package io.millrace.admin.health;

import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.report.MetadataStatus;
import io.millrace.admin.report.RepairStatus;
import io.millrace.admin.report.RepairStatus.Obstacle;
import io.millrace.admin.text.ByteCount;
import io.millrace.admin.text.Counts;
import io.millrace.admin.text.Durations;
import java.util.ArrayList;
import java.util.List;

/// Reports the countdown and the progress of repairs, or why they wait.
final class RepairHealth {
  private static final String SET_MODE = "millrace config set broker default balancer.mode=";

  private RepairHealth() {}

  /// All brokers have the same status, except those of earlier releases.
  static List<Problem> problems(ClusterReport<MetadataStatus> report) {
    for (MetadataStatus status : report.brokers().values()) {
      if (status.repair() instanceof RepairStatus repair) {
        return problems(repair, status.repairStartsInMs());
      }
    }
    return List.of();
  }

  private static List<Problem> problems(RepairStatus repair, long startsInMs) {
    List<Problem> problems = new ArrayList<>();
    if (repair.scheduled() > 0) {
      problems.add(
          Problem.of(
              ProblemKind.REPAIR_SCHEDULED,
              "the repair of %s starts %s"
                  .formatted(
                      Counts.of(repair.scheduled(), "replica"),
                      startsInMs < 0
                          ? "after the running moves"
                          : "in " + Durations.rounded(startsInMs)),
              "during maintenance, pause repairs: " + SET_MODE + "off"));
    }
    if (repair.copying() + repair.queued() > 0) {
      problems.add(
          Problem.of(
              ProblemKind.REPAIR_RUNNING,
              "repairing %s, %s at the moment: %s%s left"
                  .formatted(
                      Counts.of(repair.copying() + repair.queued(), "replica"),
                      repair.copying(),
                      ByteCount.text(repair.remainingBytes()),
                      repair.remainingMs() < 0
                          ? ""
                          : " and about " + Durations.rounded(repair.remainingMs())),
              ""));
    }
    repair
        .blocked()
        .forEach(it ->
            problems.add(
                Problem.of(ProblemKind.REPAIR_BLOCKED, it.describe(), remedy(it.obstacle()))));
    return problems;
  }

  /// Empty where another problem has the remedy.
  private static String remedy(Obstacle obstacle) {
    return switch (obstacle) {
      case PAUSED -> "set it to repair or automatic: " + SET_MODE + "repair";
      case RACK_DOWN, BROKERS_DOWN -> "start the brokers, or drain those that are gone for good";
      case REASSIGNMENT -> "wait for it, or cancel it: millrace partition cancel";
      case NO_BROKER -> "add or uncordon a broker in the rack of the lost one";
      case NO_SPACE -> "add a broker, or free disk space";
      case SIZE_UNKNOWN, REFUSED -> "see the log of the active controller";
      case METADATA_RESTORED, NO_LEADER -> "";
    };
  }
}
