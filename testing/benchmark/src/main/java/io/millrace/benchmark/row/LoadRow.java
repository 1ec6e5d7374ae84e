package io.millrace.benchmark.row;

import io.millrace.benchmark.load.Limit;
import io.millrace.benchmark.load.Outcome;
import io.millrace.benchmark.proc.Meter;
import io.millrace.benchmark.proc.Usage;
import io.millrace.benchmark.report.Measurement;
import java.io.IOException;
import java.util.function.Supplier;

/// A row whose load may pause and go on, so that brokers can take [ShortTurns]. Those brokers are
/// prepared at the same time, each on a thread of its own.
public interface LoadRow extends Row {

  /// The connections of one run to one broker.
  interface Load extends AutoCloseable {

    /// How much a whole run does.
    Limit limit();

    /// Sends until the limit, and waits for what is in flight.
    Outcome run(Limit limit);

    /// Runs for a while before anything is measured.
    default void warm(double seconds) {
      run(Limit.seconds(seconds));
    }

    /// Begins to measure the processes that serve this load.
    ///
    /// @return ends the measurement
    default Supplier<Usage> meter(Trial trial) {
      Meter meter = trial.meter();
      return () -> trial.stop(meter);
    }

    /// Ends the run, and checks that what was acknowledged is there.
    ///
    /// @param outcome of all that ran since the warming
    Measurement finish(Outcome outcome, Usage usage) throws IOException;

    @Override
    void close();
  }

  Load open(Trial trial) throws IOException;

  @Override
  default Measurement run(Trial trial) throws IOException {
    return measure(open(trial), trial);
  }

  /// Measures one run of a load, and closes it.
  static Measurement measure(Load load, Trial trial) throws IOException {
    try (load) {
      load.warm(trial.scale().warmSeconds());
      Supplier<Usage> meter = load.meter(trial);
      Outcome outcome = load.run(load.limit());
      return load.finish(outcome, meter.get());
    }
  }
}
