package io.millrace.benchmark.busy;

import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.Neighbours;
import io.millrace.benchmark.row.ProduceRow;
import io.millrace.benchmark.row.Row;
import io.millrace.benchmark.row.Topic;
import io.millrace.benchmark.row.Trial;
import java.io.IOException;
import java.util.EnumMap;
import java.util.Map;

/// The load of another row while neighbours are at work. The broker's CPU includes what they ask of
/// it.
public final class BesideRow implements Row {
  private final Row load;
  private final Neighbours.Arrival arrival;

  public BesideRow(Row load, Neighbours.Arrival arrival) {
    this.load = load;
    this.arrival = arrival;
  }

  @Override
  public Measurement run(Trial trial) throws IOException {
    Topic theirs = Topic.create(trial, trial.row() + "-theirs", ProduceRow.PARTITIONS);
    Measurement both;
    try (Neighbours neighbours = arrival.at(trial, theirs)) {
      long begin = System.nanoTime();
      Measurement own = load.run(trial);
      Map<Metric, Double> values = new EnumMap<>(own.values());
      neighbours.count(values, (System.nanoTime() - begin) / 1e9);
      both = new Measurement(values, own.foreign(), own.checked() + "; " + neighbours.story());
    }
    theirs.delete();
    return both;
  }
}
