package io.millrace.benchmark.load;

import org.HdrHistogram.Histogram;

/// The work that a load has completed.
///
/// @param bytes of values before compression, or of fetched batches
public record Outcome(
    long requests, long records, long bytes, double seconds, Histogram latencyMicros) {
  /// Without latencies, and with a request for each record.
  public static Outcome of(long records, long bytes, double seconds) {
    return new Outcome(records, records, bytes, seconds, new Histogram(3));
  }

  public double millis(double percentile) {
    return latencyMicros.getValueAtPercentile(percentile) / 1e3;
  }

  public Outcome withLatency(Histogram micros) {
    return new Outcome(requests, records, bytes, seconds, micros);
  }

  public Outcome plus(Outcome other) {
    var both = new Histogram(3);
    both.add(latencyMicros);
    both.add(other.latencyMicros);
    return new Outcome(
        requests + other.requests,
        records + other.records,
        bytes + other.bytes,
        seconds + other.seconds,
        both);
  }
}
