package io.millrace.benchmark.row;

import io.millrace.benchmark.report.Measurement;
import java.io.IOException;

/// Measures one broker. It is also the [Row] that needs no preparation.
public interface Runner extends Row {
  /// Measures once, and throws unless every acknowledged record is there. `run` is then closed.
  Measurement run(Trial run) throws IOException;

  /// A run that does not count. It is repeated until JIT compilation has settled.
  default Measurement warmUp(Trial run) throws IOException {
    return run(run);
  }

  @Override
  default Runner prepare(Trial trial) {
    return this;
  }

  /// Gives a method reference this type.
  static Runner each(Runner runner) {
    return runner;
  }

  static Runner of(Runner warmUp, Runner measured) {
    return new Runner() {
      @Override
      public Measurement run(Trial run) throws IOException {
        return measured.run(run);
      }

      @Override
      public Measurement warmUp(Trial run) throws IOException {
        return warmUp.run(run);
      }
    };
  }
}
