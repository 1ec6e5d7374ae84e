package io.millrace.benchmark.row;

import io.millrace.benchmark.report.Measurement;
import java.io.IOException;

/// A runner whose load can pause, so that two builds can take [ShortTurns].
public interface LoadRunner extends Runner {
  Load open(Trial run) throws IOException;

  @Override
  default Measurement run(Trial run) throws IOException {
    Load load = open(run);
    return load.check().apply(load.measure(run));
  }

  @Override
  default Measurement warmUp(Trial run) throws IOException {
    return open(run).measure(run);
  }
}
