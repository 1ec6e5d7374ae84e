package io.millrace.admin.health;

import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.api.Operation;
import io.millrace.admin.report.ConnectFailure;
import io.millrace.admin.text.ShellWords;
import java.util.List;
import org.apache.kafka.common.errors.BrokerNotAvailableException;

/// Reports failed Kafka Connect connectors and tasks. Connect never restarts them by itself.
final class ConnectHealth {
  private ConnectHealth() {}

  static FeatureCheck<?, ?> check() {
    return new FeatureCheck<>(
        "connect", ConnectFailure.OPERATION, new Operation.NoParameters(), ConnectHealth::problems);
  }

  private static List<Problem> problems(ClusterReport<List<ConnectFailure>> report) {
    List<Problem> problems =
        report.brokers().values().stream()
            .flatMap(List::stream)
            .map(ConnectHealth::problem)
            .toList();
    report
        .unavailable()
        .forEach((broker, reason) -> {
          // A fenced broker leads no partition. Any other missing report marks the check as
          // skipped.
          if (problems.isEmpty() && !reason.contains("fenced")) {
            throw new BrokerNotAvailableException("broker " + broker + ": " + reason);
          }
        });
    return problems;
  }

  private static Problem problem(ConnectFailure failure) {
    return Problem.of(
            ProblemKind.CONNECT_FAILED,
            "%sconnector %s failed on %s (%s), recorded in its status topic"
                .formatted(
                    failure.task() == null ? "" : "task " + failure.task() + " of ",
                    failure.connector(),
                    failure.worker(),
                    failure.cause()),
            "fix the cause, then: millrace connect restart "
                + ShellWords.word(failure.connector())
                + " --failed")
        .on(List.of(failure.statusPartition()));
  }
}
