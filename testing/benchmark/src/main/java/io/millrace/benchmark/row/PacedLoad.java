package io.millrace.benchmark.row;

import io.millrace.benchmark.report.Measurement;
import java.io.IOException;

/// Clients that offer any rate, whatever the broker does.
@FunctionalInterface
public interface PacedLoad {
  /// Offers `rate` records per second for this long, and throws unless every acknowledged one is
  /// read. The result has at least the delivered rate, the latency and the CPU times.
  Measurement measure(double rate, double seconds) throws IOException;
}
