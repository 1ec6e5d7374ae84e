package io.millrace.cli.load;

import io.millrace.admin.text.Counts;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Json;
import io.millrace.toolkit.load.Step;
import java.nio.file.Path;
import java.util.DoubleSummaryStatistics;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/// One report for loads that ran on several machines. Percentiles come from the sum of their
/// histograms. Rates add up only if the loads ran at the same time.
final class MergedResults {
  /// The share of the longest measurement during which all must have run.
  private static final double MIN_OVERLAP = 0.5;

  private final List<SavedResult> results;

  MergedResults(List<Path> files) {
    results = files.stream().map(SavedResult::read).toList();
    Map<String, Path> topics = new HashMap<>();
    for (SavedResult result : results) {
      if (topics.put(result.json().path("topic").asText(), result.file()) instanceof Path other) {
        throw CommandFailure.usage(
            "--merge: %s and %s are results of the same load".formatted(other, result.file()),
            "name each once");
      }
    }
  }

  LoadReport report() {
    var starts = statistics(SavedResult::startSeconds);
    var ends = statistics(SavedResult::endSeconds);
    double seconds = ends.getMax() - starts.getMin();
    double overlap = Math.max(0, ends.getMin() - starts.getMax());
    boolean isConcurrent = overlap >= MIN_OVERLAP * ofSteps(Step::seconds).getMax();
    Map<String, Object> setup =
        Json.object("merged", results.stream().map(each -> each.file().toString()).toList());
    setup.put("overlap_seconds", overlap);
    setup.put("concurrent", isConcurrent);
    Stream.of("producers", "consumers", "groups", "partitions")
        .forEach(name -> setup.put(name, total(name)));
    var report =
        new LoadReport(
            String.format(
                Locale.ROOT,
                "%s, which ran together for %.1f of %.1f s%s",
                Counts.of(results.size(), "load"),
                overlap,
                seconds,
                isConcurrent
                    ? ""
                    : ": too short to add their rates, so the rate is the mean over that whole time"),
            setup);
    var latency = new Histogram(3);
    for (SavedResult result : results) {
      latency.add(result.latencyMicros());
      report.verdict = report.verdict.plus(result.verdict());
      if (!result.json().path("ok").booleanValue()) {
        report.failure =
            CommandFailure.failed(
                result.file() + ": " + result.json().path("error").asText("that load failed"), "");
      }
    }
    double sum = ofSteps(Step::rate).getSum();
    report.steps.add(
        step(
            isConcurrent ? sum : Math.min(sum, ofSteps(Step::acknowledged).getSum() / seconds),
            seconds,
            latency));
    report.latencyMicros = latency;
    report.commits = total("commits");
    return report;
  }

  private Step step(double rate, double seconds, Histogram micros) {
    return new Step(
        rate,
        seconds,
        (long) ofSteps(Step::acknowledged).getSum(),
        (long) ofSteps(Step::unsent).getSum(),
        (long) ofSteps(Step::retries).getSum(),
        (long) ofSteps(Step::throttled).getSum(),
        micros.getValueAtPercentile(50) / 1e3,
        micros.getValueAtPercentile(99) / 1e3,
        micros.getValueAtPercentile(99.9) / 1e3,
        micros.getValueAtPercentile(100) / 1e3,
        ofSteps(Step::sendDelayP99Ms).getMax(),
        ofSteps(Step::generatorBusy).getMax());
  }

  private long total(String field) {
    return results.stream().mapToLong(each -> each.json().path(field).asLong()).sum();
  }

  private DoubleSummaryStatistics ofSteps(ToDoubleFunction<Step> value) {
    return statistics(each -> value.applyAsDouble(each.step()));
  }

  private DoubleSummaryStatistics statistics(ToDoubleFunction<SavedResult> value) {
    return results.stream().mapToDouble(value).summaryStatistics();
  }
}
