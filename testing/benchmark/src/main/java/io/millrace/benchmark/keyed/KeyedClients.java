package io.millrace.benchmark.keyed;

import io.millrace.benchmark.broker.FloorBroker;
import io.millrace.benchmark.load.Background;
import io.millrace.benchmark.load.ConsumerGroup;
import io.millrace.benchmark.load.JavaClient;
import io.millrace.benchmark.load.JavaProducers;
import io.millrace.benchmark.load.Limit;
import io.millrace.benchmark.load.Outcome;
import io.millrace.benchmark.load.SteadyLoad;
import io.millrace.benchmark.load.Topic;
import io.millrace.benchmark.load.Waits;
import io.millrace.benchmark.proc.Meter;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.Figures;
import io.millrace.benchmark.row.Load;
import io.millrace.benchmark.row.Nodes;
import io.millrace.benchmark.row.PacedLoad;
import io.millrace.benchmark.row.Trial;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.DoublePredicate;
import org.HdrHistogram.Histogram;

/// The topic and clients of a [KeyedLoad]. They last for all runs on a cluster, because new
/// partitions and connections would restart JIT compilation.
public final class KeyedClients implements SteadyLoad, PacedLoad {
  private static final int BATCH_HEADER_BYTES = 61;

  /// The key, lengths, deltas and attributes of a record.
  private static final int RECORD_OVERHEAD_BYTES = Long.BYTES + 9;

  private final Trial trial;
  private final Topic topic;
  private final KeyedLoad load;
  private final Limit limit;
  private final JavaProducers producers;
  private final List<ConsumerGroup> groups = new ArrayList<>();
  private final Histogram runMicros = new Histogram(3);

  public KeyedClients(Trial trial, KeyedLoad load) {
    this.trial = trial;
    this.load = load;
    topic = trial.topic(load.partitions());
    limit = Limit.seconds(2 * trial.scale().seconds());
    // The averages of the batch and request sizes then cover about one run.
    JavaClient client = trial.client().with("metrics.sample.window.ms", 4_000);
    producers =
        trial.own(
            new JavaProducers(
                client, topic, load.clients(), load.recordBytes(), JavaProducers.KEYED));
    boolean hasCoordinator = !trial.product().name().equals(FloorBroker.NAME);
    for (int i = 0; i < load.groups(); i++) {
      String id = hasCoordinator ? trial.newName() : null;
      groups.add(trial.own(new ConsumerGroup(topic, id, load.clients())));
    }
    groups.forEach(ConsumerGroup::awaitAssignment);
  }

  Load at(double rate) {
    Figures figures = Figures.APPLICATION.and(Metric.SWITCHES_PER_SECOND);
    return new Load(
        limit,
        part -> send(rate, part),
        load.clients() == Nodes.LARGE_CORES ? figures.and(Metric.BUSIEST_LOOP) : figures,
        this::withBatchSizes);
  }

  @Override
  public Measurement measure(double rate, double seconds) {
    Meter meter = trial.meter();
    Outcome done = send(rate, Limit.seconds(seconds));
    return Figures.PACED.measure(meter.stop(), done).noting(awaitAll());
  }

  /// Waits until every group has read every record.
  Outcome send(double rate, Limit part) {
    long startNanos = System.nanoTime();
    Outcome sent = producers.send(rate, part);
    awaitAll();
    return Outcome.of(sent.records(), sent.bytes(), (System.nanoTime() - startNanos) / 1e9)
        .withLatency(takeLatencies());
  }

  private Measurement withBatchSizes(Measurement measured) {
    double recordsBytes = producers.metric("batch-size-avg") - BATCH_HEADER_BYTES;
    return measured
        .with(Metric.RECORDS_PER_REQUEST, producers.metric("records-per-request-avg"))
        .with(Metric.RECORDS_PER_BATCH, recordsBytes / (load.recordBytes() + RECORD_OVERHEAD_BYTES))
        .noting(awaitAll());
  }

  private String awaitAll() {
    groups.forEach(group -> group.awaitAll(producers.acknowledged));
    return "%,d records read once by each group".formatted(producers.acknowledged.records());
  }

  private Histogram takeLatencies() {
    var micros = new Histogram(3);
    groups.forEach(group -> group.drainLatencies(micros));
    return micros;
  }

  @Override
  public String topic() {
    return topic.name();
  }

  @Override
  public String runUntil(double rate, DoublePredicate isLast) {
    takeLatencies();
    runMicros.reset();
    try (Background sending = producers.start(rate)) {
      long dueNanos = System.nanoTime();
      Histogram second;
      do {
        dueNanos += 1_000_000_000;
        Waits.sleep(Duration.ofNanos(dueNanos - System.nanoTime()));
        sending.check();
        second = takeLatencies();
        runMicros.add(second);
      } while (!isLast.test(
          second.getTotalCount() == 0 ? Double.NaN : second.getValueAtPercentile(99) / 1e3));
    }
    String checked = awaitAll();
    runMicros.add(takeLatencies());
    return checked;
  }

  @Override
  public double p99Ms() {
    return runMicros.getValueAtPercentile(99) / 1e3;
  }
}
