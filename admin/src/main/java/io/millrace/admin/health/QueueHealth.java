package io.millrace.admin.health;

import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.api.RequestParser;
import io.millrace.admin.report.SharePartitionStatus;
import java.util.List;
import java.util.Optional;

/// Finds share-partitions that cannot make progress.
public final class QueueHealth {
  /// A busy queue has a full window, too, but its start offset keeps moving.
  private static final long STALLED_MS = 20_000;

  private static final int MAX_PROBLEMS = 20;

  private QueueHealth() {}

  static FeatureCheck<?, ?> check() {
    return new FeatureCheck<>(
        "share groups",
        SharePartitionStatus.OPERATION,
        new SharePartitionStatus.Request(List.of()),
        QueueHealth::problems);
  }

  /// Other checks report the brokers that did not respond.
  private static List<Problem> problems(ClusterReport<List<SharePartitionStatus>> report) {
    return report.brokers().values().stream()
        .flatMap(List::stream)
        .flatMap(it -> problem(it).stream())
        .limit(MAX_PROBLEMS)
        .toList();
  }

  public static Optional<Problem> problem(SharePartitionStatus status) {
    String group = "share group " + RequestParser.quote(status.group());
    if (!status.failure().isEmpty()) {
      return Optional.of(
          Problem.of(
                  ProblemKind.SHARE_WRITE_FAILING,
                  group + ": " + status.failure(),
                  "The broker retries, and archives no record meanwhile.")
              .on(List.of(status.id())));
    }
    if (status.windowFull() && status.startAgeMs() >= STALLED_MS) {
      return Optional.of(
          Problem.of(
                  ProblemKind.SHARE_WINDOW_FULL,
                  group + " gets no new records, because " + status.describeStart(),
                  "See its members: millrace group describe GROUP")
              .on(List.of(status.id())));
    }
    return Optional.empty();
  }
}
