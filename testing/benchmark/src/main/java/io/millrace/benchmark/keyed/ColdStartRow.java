package io.millrace.benchmark.keyed;

import io.millrace.benchmark.load.Outcome;
import io.millrace.benchmark.proc.Usage;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.row.LoadRow;
import io.millrace.benchmark.row.Row;
import io.millrace.benchmark.row.Trial;
import java.io.IOException;
import java.util.function.Supplier;

/// The production load on nodes that have just started, JIT compilation included.
public final class ColdStartRow implements Row {
  @Override
  public String name() {
    return "cold-start";
  }

  @Override
  public String title() {
    return "the first seconds of the production load on new nodes, JIT compilation included";
  }

  @Override
  public boolean alone() {
    return true;
  }

  @Override
  public boolean onlyByName() {
    return true;
  }

  @Override
  public int mostRuns() {
    return 1;
  }

  @Override
  public Measurement run(Trial trial) throws IOException {
    var row = new KeyedRow(name() + "-" + trial.number(), KeyedLoad.PRODUCTION);
    try {
      row.prepare(trial);
      try (LoadRow.Load load = row.open(trial)) {
        Supplier<Usage> meter = load.meter(trial);
        Outcome outcome = load.run(load.limit());
        return load.finish(outcome, meter.get());
      }
    } finally {
      row.finish(trial);
    }
  }
}
