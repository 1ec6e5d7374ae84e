package io.millrace.benchmark.row;

import io.millrace.benchmark.load.Ledger;
import io.millrace.benchmark.load.LoadException;
import io.millrace.benchmark.load.Outcome;
import io.millrace.benchmark.load.PacedLoad;
import io.millrace.benchmark.proc.Meter;
import io.millrace.benchmark.proc.Usage;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.wire.Payload;
import java.io.IOException;
import java.util.EnumMap;
import java.util.Map;

/// What a producer notices of other clients: the same load without them and beside them, on the
/// same broker, in each run.
public final class NeighboursRow implements Row {
  private static final double RECORDS_PER_SECOND = 1_000;
  private static final int THEIR_PARTITIONS = 3;

  private final int length;
  private final Neighbours.Arrival arrival;
  private final Map<String, String> settings;
  private final Payload payload = Payload.random(100, 1);

  /// @param length times the seconds of other loaded rows
  public NeighboursRow(int length, Neighbours.Arrival arrival) {
    this(length, arrival, Map.of());
  }

  /// The measured producer's topic has `flush.messages=1`.
  public static NeighboursRow durable(int length, Neighbours.Arrival arrival) {
    return new NeighboursRow(length, arrival, Topic.DURABLE);
  }

  private NeighboursRow(int length, Neighbours.Arrival arrival, Map<String, String> settings) {
    this.settings = settings;
    this.length = length;
    this.arrival = arrival;
  }

  @Override
  public Measurement run(Trial trial) throws IOException {
    Topic topic = Topic.create(trial, trial.row(), ProduceRow.PARTITIONS, settings);
    Topic theirs = Topic.create(trial, trial.row() + "-bait", THEIR_PARTITIONS);
    Ledger acknowledged = new Ledger(ProduceRow.PARTITIONS);
    Ledger read = new Ledger(ProduceRow.PARTITIONS);
    double seconds = trial.scale().seconds() * length;
    Measurement measured;
    try (PacedLoad load = new PacedLoad(topic.address(), topic.id(), payload, acknowledged, read)) {
      load.run(RECORDS_PER_SECOND, trial.scale().warmSeconds());
      Outcome calm = load.run(RECORDS_PER_SECOND, seconds).acknowledged();
      Meter meter = trial.meter();
      Outcome beside;
      String story;
      Map<Metric, Double> values = new EnumMap<>(Metric.class);
      try (Neighbours neighbours = arrival.at(trial, theirs)) {
        PacedLoad.Paced paced = load.run(RECORDS_PER_SECOND, seconds);
        beside = paced.acknowledged();
        values.put(Metric.CONSUMER_P99_MS, paced.endToEnd().millis(99));
        neighbours.count(values, beside.seconds());
        story = neighbours.story();
      }
      Usage usage = trial.stop(meter);
      acknowledged.mustEqual(read);
      if (trial.broker().faults() > 0) {
        throw new LoadException("requests met faults of the broker");
      }
      put(values, calm, beside, usage);
      String checked = "%s; %s".formatted(ReadBack.check(topic, acknowledged), story);
      measured = new Measurement(values, usage.foreign(), checked);
    }
    topic.delete();
    theirs.delete();
    return measured;
  }

  private static void put(Map<Metric, Double> values, Outcome calm, Outcome beside, Usage usage) {
    values.put(Metric.CPU_PERCENT, 100 * usage.brokerCpuSeconds() / usage.seconds());
    values.put(Metric.P50_MS, beside.millis(50));
    values.put(Metric.P99_MS, beside.millis(99));
    values.put(Metric.P999_MS, beside.millis(99.9));
    values.put(Metric.CALM_P99_MS, calm.millis(99));
    values.put(Metric.PEAK_RSS_MB, Trial.megabytesOfKb(usage.peakRssKb()));
  }
}
