package io.millrace.benchmark.batch;

import io.millrace.benchmark.load.BatchClients;
import io.millrace.benchmark.load.Limit;
import io.millrace.benchmark.load.Outcome;
import io.millrace.benchmark.load.Topic;
import io.millrace.benchmark.proc.Meter;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.Figures;
import io.millrace.benchmark.row.Runner;
import io.millrace.benchmark.row.Trial;
import io.millrace.benchmark.wire.Payload;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Whether latency grows under a long load, at 70 % of the rate that the same clients can reach.
public final class Drift implements Runner {
  private static final double UTILIZATION = 0.7;
  private static final int PARTS = 6;
  private static final int PROBES = 7;
  private static final int PROBE_DEPTH = 1_000;

  /// Half an hour would fill a small disk.
  private static final Map<String, String> RETENTION = Map.of("retention.bytes", "1073741824");

  @Override
  public Measurement run(Trial run) throws IOException {
    Topic topic = run.topic(BatchLoad.PARTITIONS, RETENTION);
    BatchClients clients = run.own(BatchClients.connect(topic, Payload.SMALL, 1, 1));
    Limit probe = Limit.seconds(2 * run.scale().warmSeconds());
    double[] rates =
        Stream.generate(() -> clients.produce(PROBE_DEPTH, probe))
            .limit(PROBES)
            .mapToDouble(it -> it.requests() / it.seconds())
            .sorted()
            .toArray();
    double rate = UTILIZATION * rates[PROBES / 2];
    double seconds = run.scale().steadySeconds() / 2 / PARTS;
    // Cold code in the first part would pass for an improvement.
    clients.produceAt(rate, Limit.seconds(seconds / PARTS));
    var meter = new Meter(run::pids, true);
    List<Outcome> parts =
        Stream.generate(() -> clients.produceAt(rate, Limit.seconds(seconds)).delivered())
            .limit(PARTS)
            .toList();
    Outcome all = parts.stream().reduce(Outcome::plus).orElseThrow();
    return Figures.REQUESTS
        .measure(meter.stop(), all.withLatency(parts.getLast().latencyMicros()))
        .with(Metric.P99_DRIFT, parts.getLast().millis(99) / parts.getFirst().millis(99))
        .noting("%,d records reached the consumer".formatted(clients.written().records()))
        .noting("p99 of each sixth, in ms: " + parts.stream().map(it -> it.millis(99)).toList());
  }
}
