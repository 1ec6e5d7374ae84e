package io.millrace.benchmark.busy;

import io.millrace.benchmark.batch.BatchLoad;
import io.millrace.benchmark.load.BatchClients;
import io.millrace.benchmark.load.Limit;
import io.millrace.benchmark.load.LoadException;
import io.millrace.benchmark.load.Outcome;
import io.millrace.benchmark.proc.Meter;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.Figures;
import io.millrace.benchmark.row.Runner;
import io.millrace.benchmark.row.Trial;
import io.millrace.benchmark.wire.Payload;
import java.io.IOException;
import java.util.Map;

/// One producer and one consumer of 1,000 records/s, first alone and then beside a neighbour.
///
/// @param length of each measurement, in multiples of the usual one
/// @param lead how long the neighbour works before the second measurement, in the same unit
/// @param settings of the measured topic
public record NeighbourLoad(
    Neighbour.Start neighbour, double length, double lead, Map<String, String> settings)
    implements Runner {
  private static final double RATE = 1_000;

  @Override
  public Measurement warmUp(Trial run) throws IOException {
    BatchClients clients = connect(run);
    neighbour.at(run);
    send(run, clients, 1);
    Meter meter = run.meter();
    send(run, clients, 1);
    return Figures.COSTS.measure(meter.stop());
  }

  @Override
  public Measurement run(Trial run) throws IOException {
    BatchClients clients = connect(run);
    clients.produceAt(RATE, Limit.seconds(run.scale().warmSeconds()));
    Outcome alone = send(run, clients, length).acknowledged();
    Measurement measured;
    try (Trial disturbed = run.nested()) {
      Neighbour others = neighbour.at(disturbed);
      send(run, clients, lead);
      others.reset();
      Meter meter = run.meter();
      BatchClients.Paced beside = send(run, clients, length);
      measured =
          others
              .addTo(
                  Figures.LATENCY
                      .and(Metric.CPU_PERCENT)
                      .measure(meter.stop(), beside.acknowledged()))
              .with(Metric.CONSUMER_P99_MS, beside.delivered().millis(99));
    }
    LoadException.require(run.node().faults() == 0, "requests met faults of the broker");
    return measured.with(Metric.CALM_P99_MS, alone.millis(99)).noting(clients.written().readBack());
  }

  private BatchClients connect(Trial run) throws IOException {
    return run.own(
        BatchClients.connect(run.topic(BatchLoad.PARTITIONS, settings), Payload.SMALL, 1, 1));
  }

  private static BatchClients.Paced send(Trial run, BatchClients clients, double length) {
    return clients.produceAt(RATE, Limit.seconds(length * run.scale().seconds()));
  }
}
