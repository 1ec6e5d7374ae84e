package io.millrace.benchmark.batch;

import io.millrace.benchmark.load.BatchClients;
import io.millrace.benchmark.load.Limit;
import io.millrace.benchmark.load.Outcome;
import io.millrace.benchmark.load.Topic;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.Figures;
import io.millrace.benchmark.row.Load;
import io.millrace.benchmark.row.LoadRunner;
import io.millrace.benchmark.row.Trial;
import io.millrace.benchmark.wire.Payload;
import java.io.IOException;
import java.util.Map;

/// Producers of one batch to a new topic. Latency ends at the consumers, if there are any.
///
/// @param depth the requests in flight on each connection of a closed loop; 0 for an open loop
/// @param rate the batches per second of an open loop
public record BatchLoad(
    Payload payload,
    int producers,
    int depth,
    double rate,
    int consumers,
    int partitions,
    Map<String, String> settings)
    implements LoadRunner {
  public static final int PARTITIONS = 6;

  public static BatchLoad closed(Payload payload, int producers, int depth) {
    return new BatchLoad(payload, producers, depth, 0, 0, PARTITIONS, Map.of());
  }

  /// A closed loop of single records, with as many partitions as producers.
  public static BatchLoad wide(int producers, Map<String, String> settings) {
    return new BatchLoad(Payload.SMALL, producers, 1, 0, 0, producers, settings);
  }

  public static BatchLoad paced(Payload payload, double rate, int producers, int consumers) {
    return new BatchLoad(payload, producers, 0, rate, consumers, PARTITIONS, Map.of());
  }

  @Override
  public Load open(Trial run) throws IOException {
    Topic topic = run.topic(partitions, settings);
    BatchClients clients = run.own(BatchClients.connect(topic, payload, producers, consumers));
    long batches =
        depth == 0 ? Long.MAX_VALUE : run.scale().bulkBytes() / payload.batch().sizeInBytes();
    Figures figures = consumers == 0 ? Figures.REQUESTS : Figures.END_TO_END.and(Metric.IDLE_CORES);
    return new Load(
            Limit.of(batches, run.scale().seconds()),
            limit -> step(clients, limit),
            payload.records() == 1 ? figures : figures.perByte().and(Metric.RECORDS_PER_SECOND),
            measured -> measured.noting(clients.written().readBack()))
        .warmed(run);
  }

  private Outcome step(BatchClients clients, Limit limit) {
    if (depth > 0) {
      return clients.produce(depth, limit);
    }
    BatchClients.Paced paced = clients.produceAt(rate, limit);
    return consumers == 0 ? paced.acknowledged() : paced.delivered();
  }
}
