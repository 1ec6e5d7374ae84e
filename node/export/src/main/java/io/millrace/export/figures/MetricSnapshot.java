package io.millrace.export.figures;

import io.millrace.runtime.metrics.Labels;
import io.millrace.runtime.metrics.MetricSink;
import io.millrace.runtime.metrics.MetricSource;
import io.millrace.runtime.metrics.Names;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;

/// The samples that an exporter has selected from a node's metrics. Immutable.
///
/// Documents join samples of several families, so these are kept for one export. A sample is a
/// number and a reference to labels that it shares with its source.
public final class MetricSnapshot {

  private final long timeMs;
  private final Map<String, List<Sample>> samples;

  private MetricSnapshot(long timeMs, Map<String, List<Sample>> samples) {
    this.timeMs = timeMs;
    this.samples = samples;
  }

  /// @param selected tests the name of a family; other families are discarded as they are written
  public static MetricSnapshot of(long timeMs, MetricSource source, Predicate<String> selected) {
    Map<String, List<Sample>> samples = new HashMap<>();
    source.write(
        new MetricSink(Names.STRIMZI) {
          private boolean keep;

          @Override
          protected void onFamily(String name, MetricSink.Kind kind, String help) {
            keep = selected.test(name);
          }

          @Override
          protected void onSample(String name, Labels labels, double value) {
            if (keep) {
              samples.computeIfAbsent(name, _ -> new ArrayList<>()).add(new Sample(labels, value));
            }
          }
        });
    return new MetricSnapshot(timeMs, samples);
  }

  /// Only the counters and histogram buckets, which the next [Interval] needs for its rates.
  public MetricSnapshot counters() {
    Map<String, List<Sample>> counters = new HashMap<>(samples);
    counters.keySet().removeIf(name -> !name.endsWith("_total") && !name.endsWith("_bucket"));
    return new MetricSnapshot(timeMs, counters);
  }

  /// Indexes a family for a join. The function returns NaN for labels without a sample.
  public ToDoubleFunction<Labels> index(String name) {
    Map<Labels, Sample> index = HashMap.newHashMap(all(name).size());
    all(name).forEach(sample -> index.put(sample.labels(), sample));
    return labels -> {
      Sample sample = index.get(labels);
      return sample == null ? Double.NaN : sample.value();
    };
  }

  public long timeMs() {
    return timeMs;
  }

  /// The samples of this name, none where the node has no such figure.
  public List<Sample> all(String name) {
    return samples.getOrDefault(name, List.of());
  }

  public boolean has(String name) {
    return samples.containsKey(name);
  }

  /// The sum of the samples of this name that fit; 0 without any.
  public double sum(String name, Predicate<Sample> fits) {
    return all(name).stream().filter(fits).mapToDouble(Sample::value).sum();
  }

  /// The figure without labels; 0 where there is none.
  public double value(String name) {
    return sum(name, sample -> sample.labels().isEmpty());
  }
}
