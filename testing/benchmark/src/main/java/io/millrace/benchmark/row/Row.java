package io.millrace.benchmark.row;

import java.io.IOException;

/// The workload of a [RowSpec].
@FunctionalInterface
public interface Row {
  /// Called once per broker. `trial` is closed after that broker's last run.
  Runner prepare(Trial trial) throws IOException;

  /// Called after the last row of the comparison, to free anything that rows share.
  default void afterAll() throws IOException {}
}
