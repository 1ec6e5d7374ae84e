package io.millrace.benchmark.busy;

import io.millrace.benchmark.load.Ledger;
import io.millrace.benchmark.load.Outcome;
import io.millrace.benchmark.load.PacedLoad;
import io.millrace.benchmark.proc.Meter;
import io.millrace.benchmark.proc.Usage;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.ProduceRow;
import io.millrace.benchmark.row.Row;
import io.millrace.benchmark.row.Topic;
import io.millrace.benchmark.row.Trial;
import io.millrace.benchmark.wire.Payload;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// Whether latency grows under a load that lasts. The rate is 70 % of what this broker takes from
/// the same producer and consumer when all requests are due at once.
public final class LastingRow implements Row {
  private static final double LOAD = 0.7;
  private static final int PARTS = 6;

  /// More requests a second than one connection can send.
  private static final double FLOOD = 1_000_000;

  private static final int FLOODS = 7;

  /// Half an hour would fill a small disk.
  private static final Map<String, String> RETENTION =
      Map.of("retention.bytes", String.valueOf(1 << 30));

  @Override
  public Measurement run(Trial trial) throws IOException {
    Topic topic = Topic.create(trial, trial.row(), ProduceRow.PARTITIONS, RETENTION);
    Ledger acknowledged = new Ledger(topic.partitions());
    Ledger read = new Ledger(topic.partitions());
    List<Outcome> parts = new ArrayList<>();
    Usage usage;
    try (PacedLoad load =
        new PacedLoad(topic.address(), topic.id(), Payload.random(100, 1), acknowledged, read)) {
      double rate = LOAD * capacity(load, trial.scale().warmSeconds());
      double partSeconds = trial.scale().steadySeconds() / 2 / PARTS;
      // Cold code in the first part would pass for an improvement.
      load.run(rate, partSeconds / PARTS);
      Meter meter = trial.meter();
      for (int i = 0; i < PARTS; i++) {
        parts.add(load.run(rate, partSeconds).endToEnd());
      }
      usage = trial.stop(meter);
    }
    acknowledged.mustEqual(read);
    topic.delete();
    long requests = parts.stream().mapToLong(Outcome::requests).sum();
    Map<Metric, Double> values = Trial.costs(usage, requests, 0);
    values.put(Metric.REQUESTS_PER_SECOND, requests / usage.seconds());
    values.put(Metric.P50_MS, parts.getLast().millis(50));
    values.put(Metric.P99_MS, parts.getLast().millis(99));
    values.put(Metric.P99_DRIFT, parts.getLast().millis(99) / parts.getFirst().millis(99));
    return new Measurement(
        values,
        usage.foreign(),
        "%,d acknowledged records reached the consumer; p99 of each sixth: %s ms"
            .formatted(read.records(), tails(parts)));
  }

  /// Requests a second: the median of several floods, of which the first meet cold code.
  private static double capacity(PacedLoad load, double seconds) {
    double[] rates = new double[FLOODS];
    for (int i = 0; i < FLOODS; i++) {
      Outcome flood = load.run(FLOOD, seconds).endToEnd();
      rates[i] = flood.requests() / flood.seconds();
    }
    Arrays.sort(rates);
    return rates[FLOODS / 2];
  }

  private static String tails(List<Outcome> parts) {
    return parts.stream()
        .map(part -> "%.1f".formatted(part.millis(99)))
        .collect(Collectors.joining(", "));
  }
}
