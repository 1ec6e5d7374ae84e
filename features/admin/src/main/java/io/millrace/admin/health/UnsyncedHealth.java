package io.millrace.admin.health;

import io.millrace.admin.api.Operation;
import io.millrace.admin.report.UnsyncedBrokers;
import java.util.ArrayList;
import java.util.List;

/// Reports the [UnsyncedBrokers]. They are normal during an upgrade or a migration, so this is only
/// a warning.
final class UnsyncedHealth {
  static final String NAME = "synced writes";

  private UnsyncedHealth() {}

  static FeatureCheck<?, UnsyncedBrokers> check() {
    return new FeatureCheck<>(
        NAME, UnsyncedBrokers.OPERATION, new Operation.NoParameters(), UnsyncedHealth::problems);
  }

  private static List<Problem> problems(UnsyncedBrokers found) {
    List<Problem> problems = new ArrayList<>();
    found.brokers().forEach(id -> problems.add(problem("broker " + id).at(List.of(id))));
    if (!found.caching().isEmpty() && !found.syncing().isEmpty()) {
      problems.add(
          Problem.of(
                  ProblemKind.REPLICAS_UNSYNCED,
                  "brokers %s have write.caching=true as their default, but brokers %s sync"
                      .formatted(found.caching(), found.syncing()),
                  "Give all brokers the same value. Until then, a power failure can lose some"
                      + " copies of acknowledged records.")
              .at(found.caching()));
    }
    return problems;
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
