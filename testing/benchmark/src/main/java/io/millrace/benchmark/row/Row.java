package io.millrace.benchmark.row;

import io.millrace.benchmark.report.Measurement;
import java.io.IOException;

/// The runner of a [RowSpec]: a load and its measurement. Runs many times on each broker; state
/// that a row keeps between runs is kept per broker.
public interface Row {

  /// Once a broker, before its first run.
  default void prepare(Trial trial) throws IOException {}

  /// Measures once, and checks that what was acknowledged is there. Throws
  /// [io.millrace.benchmark.load.LoadException] or [IOException] where the run is no result.
  Measurement run(Trial trial) throws IOException;

  /// A run that does not count. It is repeated until JIT compilation has settled.
  default Measurement warmUp(Trial trial) throws IOException {
    return run(trial);
  }

  /// Once a broker, after its last run.
  default void finish(Trial trial) throws IOException {}

  /// Called after the last row of the comparison, to free anything that rows share.
  default void afterAll() throws IOException {}
}
