package io.millrace.benchmark.row;

import io.millrace.benchmark.load.Ledger;
import io.millrace.benchmark.load.Limit;
import io.millrace.benchmark.load.Outcome;
import io.millrace.benchmark.load.PacedLoad;
import io.millrace.benchmark.proc.Usage;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.wire.Payload;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Producers at a fixed rate and consumers at the tail of six partitions; latencies from when a
/// batch was due to its arrival at the consumer.
public final class PacedRow implements LoadRow {
  private final Payload payload;
  private final double batchesPerSecond;
  private final int producers;
  private final int consumers;

  public PacedRow(Payload payload, double batchesPerSecond) {
    this(payload, batchesPerSecond, 1, 1);
  }

  /// @param batchesPerSecond of all producers together
  /// @param consumers each reads everything, and a batch counts once for each
  public PacedRow(Payload payload, double batchesPerSecond, int producers, int consumers) {
    this.producers = producers;
    this.consumers = consumers;
    this.payload = payload;
    this.batchesPerSecond = batchesPerSecond;
  }

  @Override
  public Load open(Trial trial) throws IOException {
    return new Clients(Topic.create(trial, trial.row(), ProduceRow.PARTITIONS), trial.scale());
  }

  private final class Clients implements Load {
    private final Ledger acknowledged = new Ledger(ProduceRow.PARTITIONS);
    private final List<Ledger> read =
        Stream.generate(() -> new Ledger(ProduceRow.PARTITIONS)).limit(consumers).toList();
    private final Topic topic;
    private final Scale scale;
    private final PacedLoad load;

    Clients(Topic topic, Scale scale) {
      this.topic = topic;
      this.scale = scale;
      load = new PacedLoad(topic.address(), topic.id(), payload, producers, acknowledged, read);
    }

    @Override
    public Limit limit() {
      return Limit.seconds(scale.seconds());
    }

    @Override
    public Outcome run(Limit part) {
      return load.run(batchesPerSecond, part.time().toNanos() / 1e9).endToEnd();
    }

    @Override
    public Measurement finish(Outcome outcome, Usage usage) throws IOException {
      close();
      read.forEach(acknowledged::mustEqual);
      String checked = ReadBack.check(topic, acknowledged) + ", and by the consumer as they came";
      topic.delete();
      return new Measurement(values(outcome, usage), usage.foreign(), checked);
    }

    @Override
    public void close() {
      load.close();
    }
  }

  private Map<Metric, Double> values(Outcome outcome, Usage usage) {
    Map<Metric, Double> values =
        Trial.costs(usage, outcome.requests(), outcome.requests() * payload.valueBytes());
    if (payload.records() == 1) {
      values.remove(Metric.CPU_SECONDS_PER_GB);
    }
    values.put(
        Metric.RECORDS_PER_SECOND, outcome.requests() * payload.records() / outcome.seconds());
    values.put(Metric.CPU_PERCENT, 100 * usage.brokerCpuSeconds() / usage.seconds());
    values.put(Metric.P50_MS, outcome.millis(50));
    values.put(Metric.P90_MS, outcome.millis(90));
    values.put(Metric.P99_MS, outcome.millis(99));
    values.put(Metric.P999_MS, outcome.millis(99.9));
    return values;
  }
}
