package io.millrace.benchmark.report;

import io.millrace.admin.plot.TimePlot;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.TreeMap;
import java.util.stream.DoubleStream;

/// The runs of one row on one broker, and their medians or other percentiles.
public final class RunLog {
  private static final int MEDIAN = 50;

  private final double noiseLimit;
  private final List<Measurement> runs = new ArrayList<>();
  private final List<String> failures = new ArrayList<>();

  /// @param noiseLimit share of the machine that other work may take in a run that counts
  public RunLog(double noiseLimit) {
    this.noiseLimit = noiseLimit;
  }

  public void add(Measurement run) {
    runs.add(run);
  }

  /// A run that did not measure what it was to measure, or whose check failed.
  public void fail(String reason) {
    failures.add(reason);
  }

  public List<Measurement> runs() {
    return List.copyOf(runs);
  }

  public List<String> failures() {
    return List.copyOf(failures);
  }

  /// The runs quiet enough to count.
  public List<Measurement> quiet() {
    return runs.stream().filter(run -> !run.noisy(noiseLimit)).toList();
  }

  /// Whether the medians come from quiet runs. Where no run was quiet they come from the noisy
  /// ones, are shown, and are no result.
  public boolean isResult() {
    return failures.isEmpty() && !quiet().isEmpty();
  }

  /// The median, or where the metric is about another percentile (nearest rank), that.
  public OptionalDouble figure(Metric metric) {

    double[] sorted =
        counted().stream()
            .map(run -> Optional.ofNullable(run.values().get(metric)))
            .flatMap(Optional::stream)
            .mapToDouble(Double::doubleValue)
            .sorted()
            .toArray();
    if (sorted.length == 0) {
      return OptionalDouble.empty();
    }
    if (metric.percentile() != MEDIAN) {
      int rank = (int) Math.ceil(sorted.length * metric.percentile() / 100.0);
      return OptionalDouble.of(sorted[rank - 1]);
    }
    return median(sorted);
  }

  /// The mean CPU seconds per GB of each thread pool, the most expensive first.
  Map<String, Double> threadCosts() {
    List<Measurement> counted = counted();
    Map<String, Double> means = new TreeMap<>();
    for (Measurement run : counted) {
      run.threadCosts()
          .forEach((pool, cost) -> means.merge(pool, cost / counted.size(), Double::sum));
    }
    Map<String, Double> sorted = new LinkedHashMap<>();
    means.entrySet().stream()
        .sorted(Map.Entry.<String, Double>comparingByValue().reversed())
        .forEachOrdered(pool -> sorted.put(pool.getKey(), pool.getValue()));
    return sorted;
  }

  /// The latency over time in the last run that counts.
  Optional<TimePlot> latency() {
    return runs.isEmpty() ? Optional.empty() : Optional.ofNullable(counted().getLast().latency());
  }

  /// Whether the JIT compilers were still busy in the measured runs.
  boolean includesCompilation() {
    return figure(Metric.JIT_PERCENT).orElse(0) > Measurement.WARM_JIT_PERCENT;
  }

  private List<Measurement> counted() {
    return quiet().isEmpty() ? runs : quiet();
  }

  /// The median ratio of each quiet run to the other broker's run of the same round. The machine
  /// changes between rounds by more than two builds differ, so this says more than a ratio of
  /// medians.
  public OptionalDouble ratioOfPairs(RunLog other, Metric metric) {
    double[] sorted = sortedRatios(other, metric);
    return sorted.length == 0 ? OptionalDouble.empty() : median(sorted);
  }

  /// The ratio of each round in which both runs were quiet.
  double[] sortedRatios(RunLog other, Metric metric) {
    DoubleStream.Builder ratios = DoubleStream.builder();
    for (int i = 0; i < Math.min(runs.size(), other.runs.size()); i++) {
      Measurement ours = runs.get(i);
      Measurement theirs = other.runs.get(i);
      if (!ours.noisy(noiseLimit)
          && !theirs.noisy(noiseLimit)
          && ours.values().get(metric) instanceof Double own
          && theirs.values().get(metric) instanceof Double base
          && base > 0) {
        ratios.add(own / base);
      }
    }
    return ratios.build().sorted().toArray();
  }

  public static OptionalDouble median(double[] sorted) {
    int middle = sorted.length / 2;
    return OptionalDouble.of(
        sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2);
  }

  /// The largest share of the machine that other work took in any run.
  public double worstForeign() {
    return runs.stream().mapToDouble(Measurement::foreign).max().orElse(0);
  }
}
