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
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/// Reports the countdown and the progress of repairs, or why they wait, and unused brokers.
final class RepairHealth {
  private static final String SET_MODE = "millrace config set broker default balancer.mode=";

  private RepairHealth() {}

  static List<Problem> problems(ClusterReport<MetadataStatus> report) {
    List<Problem> problems = new ArrayList<>();
    // All brokers have the same status of repairs, except those of earlier releases.
    for (MetadataStatus status : report.brokers().values()) {
      if (status.repair() instanceof RepairStatus repair) {
        problems.addAll(problems(repair, status.repairStartsInMs()));
        break;
      }
    }
    report.brokers().values().stream()
        .map(MetadataStatus::unreportedBrokers)
        .filter(brokers -> !brokers.isEmpty())
        .findFirst()
        .ifPresent(brokers -> problems.add(unavailable(brokers)));
    report.brokers().forEach((broker, status) -> addPlacement(problems, broker, status));
    return problems;
  }

  private static Problem unavailable(List<Integer> brokers) {
    return Problem.of(
            ProblemKind.REPAIR_UNAVAILABLE,
            "repairs could not copy from or to brokers %s: the controller does not get their disk usage"
                .formatted(brokers),
            "upgrade them, or allow the other brokers to DESCRIBE the cluster")
        .at(brokers);
  }

  private static void addPlacement(List<Problem> problems, int broker, MetadataStatus status) {
    // One problem for each topic, since a user may see only some.
    status.pausedCopies().stream()
        .collect(Collectors.groupingBy(TopicPartition::topic, TreeMap::new, Collectors.toList()))
        .values()
        .forEach(partitions ->
            problems.add(
                Problem.of(
                        ProblemKind.COPY_PAUSED,
                        "new replicas do not fit on their disk of broker " + broker,
                        "free disk space, or cancel the reassignment: millrace partition cancel")
                    .on(partitions)
                    .at(List.of(broker))));
    if (status.emptyBroker()) {
      problems.add(
          Problem.of(
                  ProblemKind.BROKER_EMPTY,
                  "broker " + broker + " holds no replicas",
                  "give it its share: millrace partition balance --execute")
              .at(List.of(broker)));
    }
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
      case RACK_DOWN, BROKERS_DOWN ->
          "start the brokers, or add others and drain those that are gone for good";
      case REASSIGNMENT -> "wait for it, or cancel it: millrace partition cancel";
      case NO_BROKER -> "add or uncordon a broker in the rack of the lost one";
      case NO_SPACE -> "add a broker, or free disk space";
      case SIZE_UNKNOWN, REFUSED -> "see the log of the active controller";
      case METADATA_RESTORED, NO_LEADER -> "";
    };
  }
}
