package io.millrace.benchmark.report;

import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;

/// The verdict of `--check` on a build against a release, which is the report's second broker.
///
/// A figure is worse if the median of its rounds' ratios exceeds its tolerance, and the build lost
/// every round. A shared machine resolves about 10 % of CPU time, and far less of a tail latency.
public final class ReleaseCheck {
  private static final double RESOLUTION = 1.1;

  /// For builds that run one after the other, while JIT compilation continues.
  private static final double UNPAIRED = 1.25;

  private static final double TAIL = 2;

  /// Less is better in all of them.
  private static final List<Limit> LIMITS =
      List.of(
          new Limit("first-start", Metric.SECONDS, RESOLUTION),
          new Limit("first-start", Metric.RSS_MB, RESOLUTION),
          new Limit("start", Metric.SECONDS, RESOLUTION),
          new Limit("start", Metric.RSS_MB, RESOLUTION),
          new Limit("produce-1k", Metric.CPU_SECONDS_PER_GB, RESOLUTION),
          new Limit("small-1", Metric.CPU_MICROS_PER_REQUEST, RESOLUTION),
          new Limit("fetch", Metric.CPU_SECONDS_PER_GB, RESOLUTION),
          new Limit("paced-fleet", Metric.CPU_MICROS_PER_RECORD, UNPAIRED),
          new Limit("paced-fleet", Metric.PEAK_RSS_MB, UNPAIRED),
          new Limit("paced-fleet", Metric.P99_MS, TAIL),
          new Limit("failover-broker", Metric.GAP_P50_MS, TAIL),
          new Limit("failover-controller", Metric.GAP_P50_MS, TAIL));

  /// In ascending severity.
  public enum Verdict {
    PASSED,
    /// The rounds disagree, or too few were quiet.
    INCONCLUSIVE,
    WORSE
  }

  private record Limit(String row, Metric metric, double tolerance) {}

  private record Finding(Limit limit, OptionalDouble ratio, Verdict verdict) {}

  private final List<Finding> findings;

  public ReleaseCheck(Report report) {
    findings =
        report.rows().stream()
            .flatMap(row ->
                LIMITS.stream()
                    .filter(limit -> limit.row.equals(row.name()))
                    .map(limit -> judge(row, limit)))
            .toList();
  }

  public static List<String> rows() {
    return LIMITS.stream().map(Limit::row).distinct().toList();
  }

  private static Finding judge(Report.Row row, Limit limit) {
    RunLog build = row.logs().getFirst();
    RunLog release = row.logs().getLast();
    double[] ratios = build.sortedRatios(release, limit.metric);
    OptionalDouble median = build.ratioOfPairs(release, limit.metric);
    Verdict verdict;
    if (!row.isResult() || ratios.length < 2) {
      verdict = Verdict.INCONCLUSIVE;
    } else if (median.orElseThrow() <= limit.tolerance) {
      verdict = Verdict.PASSED;
    } else {
      verdict = ratios[0] > 1 ? Verdict.WORSE : Verdict.INCONCLUSIVE;
    }
    return new Finding(limit, median, verdict);
  }

  public Verdict verdict() {
    return findings.stream()
        .map(Finding::verdict)
        .max(Enum::compareTo)
        .orElse(Verdict.INCONCLUSIVE);
  }

  /// A line for each figure, and one with the verdict.
  public String text() {
    var text = new StringBuilder();
    for (Finding finding : findings) {
      Limit limit = finding.limit;
      text.append(
          String.format(
              Locale.ROOT,
              "%-20s %-22s ratio %5s, limit %.2f: %s%n",
              limit.row,
              limit.metric.label(),
              Table.ratio(finding.ratio, OptionalDouble.of(1)),
              limit.tolerance,
              finding.verdict.name().toLowerCase(Locale.ROOT)));
    }
    return text.append("check: ").append(verdict().name().toLowerCase(Locale.ROOT)).toString();
  }
}
