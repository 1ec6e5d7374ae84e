package io.millrace.admin.health;

import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.api.Operation;
import io.millrace.admin.report.BrokerReports;
import io.millrace.admin.report.ReplicaConflict;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Finds leaders that wait for a log comparison, and committed records that were truncated.
final class ConflictHealth {

  private ConflictHealth() {}

  static FeatureCheck<?, ?> check() {
    return new FeatureCheck<>(
        "replica conflicts",
        BrokerReports.CONFLICTS,
        new Operation.NoParameters(),
        ConflictHealth::problems);
  }

  /// One problem per broker, kind and topic, since a user may see only some topics.
  private static List<Problem> problems(ClusterReport<List<ReplicaConflict>> report) {
    List<Problem> problems = new ArrayList<>();
    report
        .brokers()
        .forEach((broker, conflicts) ->
            conflicts.stream()
                .collect(
                    Collectors.groupingBy(
                        it ->
                            it.partition().topic()
                                + " "
                                + it.savedFolder().isEmpty()
                                + it.keysMissing(),
                        TreeMap::new,
                        Collectors.toList()))
                .values()
                .forEach(group ->
                    problems.add(
                        describe(broker, group.getFirst())
                            .on(group.stream().map(ReplicaConflict::partition).distinct().toList())
                            .at(List.of(broker)))));
    return problems;
  }

  private static Problem describe(int broker, ReplicaConflict conflict) {
    if (conflict.savedFolder().isEmpty()) {
      return Problem.of(
          ProblemKind.LEADER_UNCONFIRMED,
          "broker %s may lack records since its restart, and waits to compare its log with brokers %s"
              .formatted(broker, conflict.awaitedBrokers()),
          "Start those brokers. If their data is lost, set unclean.leader.election.enable=true on the topic until it is served.");
    }
    if (conflict.keysMissing()) {
      return Problem.of(
          ProblemKind.KEYS_MISSING,
          "keys may be missing: remote compaction kept only their latest values, which a restore or an unclean election then undid. Broker %s has the undone records in its trash"
              .formatted(broker),
          "Find them with millrace trash list. Restore them as another topic, and produce again each key that has not been written since. To accept the loss, purge them.");
    }
    return Problem.of(
        ProblemKind.COMMITTED_TRUNCATED,
        "a leader lacked committed records from offset %s on, and broker %s has saved them in %s"
            .formatted(conflict.savedOffset(), broker, conflict.savedFolder()),
        "Find them with millrace trash list. Restore them as another topic and produce those that you need again, or purge them.");
  }
}
