package io.millrace.benchmark.row;

import io.millrace.benchmark.load.ClosedLoop;
import io.millrace.benchmark.load.Ledger;
import io.millrace.benchmark.load.Limit;
import io.millrace.benchmark.load.Outcome;
import io.millrace.benchmark.load.ProduceTraffic;
import io.millrace.benchmark.proc.Usage;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.wire.Link;
import io.millrace.benchmark.wire.Payload;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Produce in a closed loop, acks=1, to a new topic.
public final class ProduceRow implements LoadRow {
  public static final int PARTITIONS = 6;

  private final Payload payload;
  private final int connections;
  private final int depth;
  private final int partitions;
  private final Map<String, String> settings;

  public ProduceRow(Payload payload, int connections, int depth) {
    this(payload, connections, depth, PARTITIONS, Map.of());
  }

  /// With `flush.messages=1`, as many partitions as connections, and one request in flight on each.
  public static ProduceRow durable(Payload payload, int connections) {
    return new ProduceRow(payload, connections, 1, connections, Topic.DURABLE);
  }

  private ProduceRow(
      Payload payload, int connections, int depth, int partitions, Map<String, String> settings) {
    this.payload = payload;
    this.connections = connections;
    this.depth = depth;
    this.partitions = partitions;
    this.settings = settings;
  }

  @Override
  public Load open(Trial trial) throws IOException {
    Topic topic = Topic.create(trial, trial.row(), partitions, settings);
    Ledger acknowledged = new Ledger(partitions);
    ClosedLoop loop = loop(trial.entrance(), topic, acknowledged, payload, connections, depth);
    return new Producers(loop, topic, acknowledged, payload, limit(trial.scale()));
  }

  private record Producers(
      ClosedLoop loop, Topic topic, Ledger acknowledged, Payload payload, Limit limit)
      implements Load {

    @Override
    public Outcome run(Limit part) {
      return loop.run(part);
    }

    @Override
    public Measurement finish(Outcome outcome, Usage usage) throws IOException {
      String checked = ReadBack.check(topic, acknowledged);
      topic.delete();
      return new Measurement(values(payload, outcome, usage), usage.foreign(), checked);
    }

    @Override
    public void close() {
      loop.close();
    }
  }

  /// Connections that send `payload` to all partitions of `topic`.
  public static ClosedLoop loop(
      Link.Entrance entrance,
      Topic topic,
      Ledger acknowledged,
      Payload payload,
      int connections,
      int depth) {
    List<ProduceTraffic> traffic = new ArrayList<>();
    for (int i = 0; i < connections; i++) {
      traffic.add(new ProduceTraffic(topic.id(), payload, i, acknowledged));
    }
    return new ClosedLoop(entrance, traffic, depth, ProduceTraffic.RECEIVE_BYTES);
  }

  private Limit limit(Scale scale) {
    return new Limit(
        scale.bulkBytes() / payload.batch().sizeInBytes(),
        Duration.ofMillis((long) (1000 * scale.seconds())));
  }

  public static Map<Metric, Double> values(Payload payload, Outcome outcome, Usage usage) {
    long bytes = outcome.requests() * payload.valueBytes();
    Map<Metric, Double> values = Trial.costs(usage, outcome.requests(), bytes);
    if (payload.records() == 1) {
      values.remove(Metric.CPU_SECONDS_PER_GB);
    } else {
      values.put(Metric.MEGABYTES_PER_SECOND, Trial.megabytes(bytes) / outcome.seconds());
      values.put(
          Metric.RECORDS_PER_SECOND, outcome.requests() * payload.records() / outcome.seconds());
    }
    values.put(Metric.REQUESTS_PER_SECOND, outcome.requests() / outcome.seconds());
    values.put(Metric.P50_MS, outcome.millis(50));
    values.put(Metric.P99_MS, outcome.millis(99));
    values.put(Metric.P999_MS, outcome.millis(99.9));
    return values;
  }
}
