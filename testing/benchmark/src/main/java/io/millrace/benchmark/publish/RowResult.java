package io.millrace.benchmark.publish;

import io.millrace.benchmark.publish.Attempt.Status;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.report.RunLog;
import java.util.List;
import java.util.Objects;
import java.util.OptionalDouble;
import java.util.stream.Stream;

/// All attempts at one row, in their order, and the figures that follow from them.
///
/// @param title of the workload, as it was measured
/// @param earlier the attempts of earlier commands, none of which counts
record RowResult(String name, String title, List<Attempt> earlier, List<Attempt> attempts) {
  static RowResult of(PublishedRow row, List<Attempt> attempts) {
    return new RowResult(row.name(), row.title(), List.of(), attempts);
  }

  /// Keeps the attempts of `before` as discarded ones, so that no repetition goes unseen.
  RowResult replacing(RowResult before) {
    String reason =
        PublishedRows.ALL.stream().anyMatch(it -> it.name().equals(name) && before.completes(it))
            ? "the complete row was run again on request"
            : "the row lacked a figure, so it was run again";
    Stream<Attempt> replaced =
        before.attempts.stream()
            .map(it -> it.counts() ? it.discarded(Status.REPLACED, reason) : it);
    return new RowResult(
        name, title, Stream.concat(before.earlier.stream(), replaced).toList(), attempts);
  }

  List<Attempt> discarded() {
    return Stream.concat(earlier.stream(), attempts.stream()).filter(it -> !it.counts()).toList();
  }

  List<Attempt> counted(String broker, Step step) {
    return has(broker, Status.FAILED)
        ? List.of()
        : attempts.stream()
            .filter(it -> it.counts() && it.broker().equals(broker) && it.step() == step)
            .toList();
  }

  boolean has(String broker, Status status) {
    return attempts.stream().anyMatch(it -> it.broker().equals(broker) && it.status() == status);
  }

  /// The offered rate, which is the same for all brokers; empty if the step was not run.
  OptionalDouble rate(Step step) {
    return attempts.stream()
        .filter(it -> it.step() == step && (it.counts() || it.status() == Status.NOISY))
        .mapToDouble(Attempt::rate)
        .findFirst();
  }

  OptionalDouble median(String broker, Step step, Metric metric) {
    double[] sorted =
        counted(broker, step).stream()
            .map(it -> it.values().get(metric))
            .filter(Objects::nonNull)
            .mapToDouble(Double::doubleValue)
            .sorted()
            .toArray();
    return sorted.length == 0 ? OptionalDouble.empty() : RunLog.median(sorted);
  }

  /// Whether the broker does not carry the step's rate. It is not offered one that is far above its
  /// highest.
  boolean fallsBehind(String broker, Step step) {
    double rate = rate(step).orElse(0);
    if (rate == 0) {
      return false;
    }
    OptionalDouble delivered = median(broker, step, Metric.RECORDS_PER_SECOND);
    return delivered.isPresent()
        ? !Rates.isCarried(
            rate, delivered.getAsDouble(), median(broker, step, Metric.P99_MS).orElseThrow())
        : median(broker, Step.HIGHEST, Metric.RECORDS_PER_SECOND).orElse(rate) < rate;
  }

  /// The median as the tables show it, or why there is none.
  String cell(String broker, Step step, Metric metric) {
    if (fallsBehind(broker, step)) {
      return "falls behind";
    }
    OptionalDouble median = median(broker, step, metric);
    if (median.isPresent()) {
      double jitPercent = median(broker, step, Metric.JIT_PERCENT).orElse(0);
      return Figure.text(median.getAsDouble())
          + (jitPercent > Measurement.WARM_JIT_PERCENT ? " †" : "");
    }
    if (has(broker, Status.FAILED)) {
      return "failed";
    }
    if (has(broker, Status.TIMED_OUT)) {
      return "timed out";
    }
    return counted(broker, step).isEmpty() && has(broker, Status.NOISY) ? "noisy" : "not measured";
  }

  /// Whether every broker has a result in every step that applies, and carries the common rate.
  boolean completes(PublishedRow row) {
    return row.figures().stream()
        .filter(figure -> figure.appliesTo(this))
        .map(Figure::step)
        .allMatch(step -> row.brokers().stream().allMatch(it -> hasResult(it, step)));
  }

  private boolean hasResult(String broker, Step step) {
    return fallsBehind(broker, step) ? step != Step.COMMON : !counted(broker, step).isEmpty();
  }
}
