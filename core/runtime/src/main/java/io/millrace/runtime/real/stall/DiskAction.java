package io.millrace.runtime.real.stall;

import java.io.IOException;

/// A disk call with a result.
@FunctionalInterface
interface DiskAction<T> {
  T run() throws IOException;

  /// A disk call without a result.
  interface Command extends DiskAction<Boolean> {
    void execute() throws IOException;

    @Override
    default Boolean run() throws IOException {
      execute();
      return true;
    }
  }
}
