package io.millrace.admin.health;

import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.api.Operation;
import io.millrace.admin.report.MetadataStatus;
import io.millrace.admin.report.MetadataStatus.UnlistedLog;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.internals.Topic;

/// Finds the open tasks after a restore of the metadata. [RepairHealth] and [LimitHealth] use the
/// same report.
final class RestoreHealth {
  private static final String ABORT = "millrace txn abort --hanging --execute";

  private RestoreHealth() {}

  static FeatureCheck<?, ?> check() {
    return new FeatureCheck<>(
        "metadata restores",
        MetadataStatus.OPERATION,
        new Operation.NoParameters(),
        RestoreHealth::problems);
  }

  private static List<Problem> problems(ClusterReport<MetadataStatus> report) {
    List<Problem> problems = new ArrayList<>();
    report.brokers().values().stream()
        .filter(MetadataStatus::cleanupPaused)
        .mapToInt(MetadataStatus::restores)
        .max()
        .ifPresent(restores -> problems.add(unconfirmed(restores)));
    report
        .brokers()
        .forEach((broker, status) ->
            status.unlistedLogs().stream()
                .collect(
                    Collectors.groupingBy(
                        log -> log.partition().topic(), TreeMap::new, Collectors.toList()))
                .values()
                .forEach(logs -> problems.add(unlisted(broker, logs))));
    problems.addAll(RepairHealth.problems(report));
    problems.addAll(LimitHealth.problems(report));
    return problems;
  }

  private static Problem unconfirmed(int restores) {
    return Problem.of(
        ProblemKind.METADATA_RESTORED,
        "the metadata was restored and may have outdated settings, so retention and compaction are paused",
        "Check the settings, users, ACLs and revoked certificates, and end hanging transactions with `"
            + ABORT
            + "`."
            + " Then run: millrace config set broker default metadata.restore.confirmed="
            + restores);
  }

  private static Problem unlisted(int broker, List<UnlistedLog> logs) {
    boolean hasTransactions =
        logs.getFirst().partition().topic().equals(Topic.TRANSACTION_STATE_TOPIC_NAME);
    return Problem.of(
            ProblemKind.LOG_UNLISTED,
            "broker %s has records that the restored metadata does not list, such as %s"
                .formatted(broker, logs.getFirst().folder()),
            "Follow \"Recover an unlisted log\" in docs/operate/recovery.md, or remove the folders if the records are not needed."
                + (hasTransactions
                    ? " End the transactions that lost their coordinator with `" + ABORT + "`."
                    : ""))
        .on(logs.stream().map(UnlistedLog::partition).distinct().toList())
        .at(List.of(broker));
  }
}
