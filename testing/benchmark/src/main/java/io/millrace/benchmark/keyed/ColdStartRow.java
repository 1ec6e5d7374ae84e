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
  public Measurement run(Trial parent) throws IOException {
    String name = parent.row() + "-" + parent.number();
    var trial = new Trial(name, parent.broker(), parent.others(), parent.scale(), parent.number());
    var row = new KeyedRow(KeyedLoad.PRODUCTION);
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
