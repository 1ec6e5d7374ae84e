package io.millrace.benchmark.batch;

import io.millrace.benchmark.load.Limit;
import io.millrace.benchmark.load.Outcome;
import io.millrace.benchmark.proc.Meter;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.Figures;
import io.millrace.benchmark.row.Load;
import io.millrace.benchmark.row.PacedLoad;
import io.millrace.benchmark.row.Runner;
import io.millrace.benchmark.row.Trial;
import io.millrace.benchmark.wire.Payload;
import java.io.IOException;

/// A million records per second to a consumer: the figures at 100 B, and the largest size that is
/// sustained. The search takes at most four further steps.
public final class Million implements Runner {
  public static final int RATE = 1_000_000;
  private static final int BATCH_RECORDS = 1_000;
  private static final int FIRST_BYTES = 100;
  private static final int MAX_BYTES = 1_000;
  private static final int MIN_BYTES = Long.BYTES;
  private static final int STEPS = 4;

  /// A size is sustained if this share of the rate is delivered, with a p99 below a second.
  private static final double SUSTAINED = 0.98;

  private static final double MAX_P99_MS = 1_000;

  @FunctionalInterface
  interface Probe {
    Measurement at(int recordBytes) throws IOException;
  }

  @Override
  public Measurement warmUp(Trial run) throws IOException {
    Load load = open(run, FIRST_BYTES, RATE);
    return new Load(load.limit(), load.step(), Figures.COSTS, load.check()).measure(run);
  }

  @Override
  public Measurement run(Trial run) throws IOException {
    return search(step(run, FIRST_BYTES), bytes -> step(run, bytes));
  }

  /// Records of 100 B at any rate. The device's bytes include those that a final sync writes, so
  /// that brokers which do not sync can be compared.
  public static PacedLoad paced(Trial trial) {
    return (rate, seconds) -> {
      try (Trial step = trial.nested()) {
        Load load = open(step, FIRST_BYTES, rate);
        step.settle();
        Meter device = step.meter();
        Meter meter = step.meter();
        Outcome done = load.step().apply(Limit.seconds(seconds));
        Measurement measured = Figures.PACED.measure(meter.stop(), done);
        step.settle();
        double ratio = device.stop().disk().bytes() / done.bytes() / step.cluster().size();
        return load.check()
            .apply(
                Double.isNaN(ratio)
                    ? measured
                    : measured.with(Metric.DEVICE_BYTES_PER_REPLICA_BYTE, ratio));
      }
    };
  }

  private static Load open(Trial run, int recordBytes, double rate) throws IOException {
    Payload batch = Payload.random(recordBytes, BATCH_RECORDS);
    return BatchLoad.paced(batch, rate / BATCH_RECORDS, BatchLoad.PARTITIONS, 1).open(run);
  }

  private static Measurement step(Trial run, int recordBytes) throws IOException {
    run.settle();
    try (Trial step = run.nested()) {
      Load load = open(step, recordBytes, RATE);
      // In a full run, as long as the interval of Millrace's flushes.
      Limit limit = Limit.seconds(2 * run.scale().seconds());
      Figures figures = recordBytes == FIRST_BYTES ? load.figures() : Figures.APPLICATION;
      Measurement measured = new Load(limit, load.step(), figures, load.check()).measure(step);
      run.note(
          "%d B: %,.0f records/s, p99 %,.1f ms"
              .formatted(
                  recordBytes,
                  measured.value(Metric.RECORDS_PER_SECOND),
                  measured.value(Metric.P99_MS)));
      return load.check().apply(measured);
    }
  }

  /// Doubles the size while it is sustained, and then bisects. The result is 0 if none is.
  static Measurement search(Measurement first, Probe probe) throws IOException {
    Measurement result = first;
    int passed = 0;
    int failed = 0;
    int bytes = FIRST_BYTES;
    for (int step = 0; step <= STEPS; step++) {
      Measurement last = step == 0 ? first : probe.at(bytes);
      double p99Ms = last.value(Metric.P99_MS);
      if (last.value(Metric.RECORDS_PER_SECOND) >= SUSTAINED * RATE && p99Ms < MAX_P99_MS) {
        passed = bytes;
        result = first.with(Metric.LARGEST_RECORD_P99_MS, p99Ms);
      } else {
        failed = bytes;
      }
      bytes = Math.clamp(failed == 0 ? 2 * passed : (passed + failed) / 2, MIN_BYTES, MAX_BYTES);
    }
    return result.with(Metric.LARGEST_RECORD_BYTES, passed);
  }
}
