package io.millrace.admin.health;

import io.millrace.admin.api.Operation;
import io.millrace.admin.report.UnsyncedBrokers;
import java.util.List;

/// Reports the [UnsyncedBrokers]. They are normal during an upgrade or a migration, so this is only
/// a warning.
final class UnsyncedHealth {
  static final String NAME = "synced writes";

  private UnsyncedHealth() {}

  static FeatureCheck<?, UnsyncedBrokers> check() {
    return new FeatureCheck<>(
        NAME,
        UnsyncedBrokers.OPERATION,
        new Operation.NoParameters(),
        found ->
            found.brokers().stream().map(id -> problem("broker " + id).at(List.of(id))).toList());
  }

  /// A broker that lacks the operation is one of them, so the check does not count as skipped.
  static Observation<FeatureCheck.Result> orUnsupported(Observation<FeatureCheck.Result> result) {
    return result.equals(Observation.unknown(Observations.UNSUPPORTED))
        ? Observation.of(
            new FeatureCheck.Result(List.of(problem("at least one broker")), List.of()))
        : result;
  }

  private static Problem problem(String broker) {
    return Problem.of(
        ProblemKind.REPLICAS_UNSYNCED,
        "%s runs %s, and syncs before it acknowledges only with flush.messages=1"
            .formatted(broker, UnsyncedBrokers.VERSIONS),
        "Upgrade it. Until then, a power failure can lose its copies of acknowledged records.");
  }
}
