package io.millrace.admin.health;

import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.report.MetadataStatus;
import java.util.List;
import java.util.Objects;

/// Reports the prefixes that are beyond their limits.
final class LimitHealth {

  private LimitHealth() {}

  /// All brokers have the same result, except those of earlier releases.
  static List<Problem> problems(ClusterReport<MetadataStatus> report) {
    return report.brokers().values().stream()
        .map(MetadataStatus::exceededLimits)
        .filter(Objects::nonNull)
        .limit(1)
        .flatMap(List::stream)
        .map(text ->
            Problem.of(
                ProblemKind.PREFIX_BEYOND_LIMIT,
                text,
                "change its topics or its limit: see \"A prefix is beyond its limit\" in docs/secure/quotas.md"))
        .toList();
  }
}
