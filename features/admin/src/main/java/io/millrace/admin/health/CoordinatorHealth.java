package io.millrace.admin.health;

import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.api.Operation;
import io.millrace.admin.report.UnreadableShard;
import java.util.List;

/// Finds coordinator shards that an unreadable batch keeps from loading.
final class CoordinatorHealth {
  private CoordinatorHealth() {}

  static FeatureCheck<?, ?> check() {
    return new FeatureCheck<>(
        "coordinators",
        UnreadableShard.OPERATION,
        new Operation.NoParameters(),
        CoordinatorHealth::problems);
  }

  private static List<Problem> problems(ClusterReport<List<UnreadableShard>> report) {
    return report.brokers().entrySet().stream()
        .flatMap(broker -> broker.getValue().stream().map(shard -> problem(broker.getKey(), shard)))
        .toList();
  }

  private static Problem problem(int broker, UnreadableShard shard) {
    return Problem.of(
            ProblemKind.COORDINATOR_UNREADABLE,
            "broker %s cannot read offset %s of a coordinator's log, so its groups or transactions are unavailable"
                .formatted(broker, shard.offset()),
            "Start the other replicas, or let another one lead. If none has a readable copy, give up that batch: restart their brokers with %s=%s@%s"
                .formatted(UnreadableShard.SKIP_SETTING, shard.partition(), shard.offset()))
        .on(List.of(shard.partition()))
        .at(List.of(broker));
  }
}
