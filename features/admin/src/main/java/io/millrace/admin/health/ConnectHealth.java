package io.millrace.admin.health;

import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.api.Operation;
import io.millrace.admin.report.ConnectFailure;
import io.millrace.admin.report.ConnectReport;
import io.millrace.admin.text.ShellWords;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.BrokerNotAvailableException;

/// Reports failed Kafka Connect connectors and tasks, which Connect never restarts by itself, and
/// connectors without workers.
final class ConnectHealth {
  static final String NAME = "connect";

  private ConnectHealth() {}

  static FeatureCheck<?, ?> check(UnaryOperator<String> mask) {
    return new FeatureCheck<>(
        NAME,
        ConnectReport.OPERATION,
        new Operation.NoParameters(),
        report -> problems(report, mask));
  }

  static List<Problem> problems(ClusterReport<ConnectReport> report, UnaryOperator<String> mask) {
    Collection<ConnectReport> reports = report.brokers().values();
    List<Problem> failures =
        reports.stream()
            .flatMap(it -> it.failures().stream())
            .map(it -> problem(it, mask.apply(it.cause())))
            .toList();
    for (var missing : report.unavailable().entrySet()) {
      // A fenced broker leads no partition. Any other might know of failures, or of workers.
      if (!missing.getValue().contains("fenced")) {
        if (failures.isEmpty()) {
          throw new BrokerNotAvailableException(
              "broker " + missing.getKey() + ": " + missing.getValue());
        }
        return failures;
      }
    }
    return Stream.of(withoutWorkers(reports), failures.stream(), CaptureHealth.problems(reports))
        .flatMap(problems -> problems)
        .toList();
  }

  private static Stream<Problem> withoutWorkers(Collection<ConnectReport> reports) {
    return reports.stream()
        .flatMap(it -> it.activePartitions().stream())
        .filter(partition ->
            reports.stream()
                .noneMatch(
                    it -> it.otherWorkers() || it.topicsWithWorkers().contains(partition.topic())))
        .collect(Collectors.groupingBy(TopicPartition::topic, TreeMap::new, Collectors.toList()))
        .values()
        .stream()
        .map(partitions ->
            Problem.of(
                    ProblemKind.CONNECT_NO_WORKERS,
                    "no Connect worker is running for the connectors in a status topic",
                    "start one: millrace connect start")
                .on(partitions));
  }

  private static Problem problem(ConnectFailure failure, String cause) {
    return Problem.of(
            ProblemKind.CONNECT_FAILED,
            "%sconnector %s failed on %s (%s), recorded in its status topic"
                .formatted(
                    failure.task() == null ? "" : "task " + failure.task() + " of ",
                    failure.connector(),
                    failure.worker(),
                    cause),
            "fix the cause, then: millrace connect restart "
                + ShellWords.word(failure.connector())
                + " --failed")
        .on(List.of(failure.statusPartition()));
  }
}
