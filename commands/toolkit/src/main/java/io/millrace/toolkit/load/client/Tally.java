package io.millrace.toolkit.load.client;

import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/// The counts and latencies of an interval.
public final class Tally {
  private static final long MAX_MICROS = TimeUnit.HOURS.toMicros(1);

  private final Histogram latencyMicros = new Histogram(MAX_MICROS, 3);
  private final Histogram sendDelayMicros = new Histogram(MAX_MICROS, 2);
  private final Histogram requestMicros = new Histogram(3);
  long fetchedBytes;
  long acknowledged;
  long unsent;
  long retries;
  long throttled;

  public void addAcknowledged() {
    acknowledged++;
  }

  public void addUnsent(long count, long waitedNanos) {
    unsent += count;
    addLatency(waitedNanos, count);
  }

  public void addLatency(long nanos, long count) {
    latencyMicros.recordValueWithCount(micros(nanos), count);
  }

  void addRequestLatency(long nanos, long count) {
    requestMicros.recordValueWithCount(micros(nanos), count);
  }

  void addSendDelay(long nanos) {
    sendDelayMicros.recordValue(micros(nanos));
  }

  private static long micros(long nanos) {
    return Math.clamp(nanos / 1_000, 0, MAX_MICROS);
  }

  public void add(Tally other) {
    latencyMicros.add(other.latencyMicros);
    sendDelayMicros.add(other.sendDelayMicros);
    requestMicros.add(other.requestMicros);
    fetchedBytes += other.fetchedBytes;
    acknowledged += other.acknowledged;
    unsent += other.unsent;
    retries += other.retries;
    throttled += other.throttled;
  }

  public void reset() {
    latencyMicros.reset();
    sendDelayMicros.reset();
    requestMicros.reset();
    fetchedBytes = 0;
    acknowledged = 0;
    unsent = 0;
    retries = 0;
    throttled = 0;
  }

  /// From the due time to a consumer; NaN without a record. An unsent record counts with the time
  /// that it had waited when it was dropped.
  public double latencyMs(double percentile) {
    return latencyMicros.getTotalCount() == 0
        ? Double.NaN
        : latencyMicros.getValueAtPercentile(percentile) / 1e3;
  }

  /// The latencies above `ms`.
  public long slowerThan(double ms) {
    return latencyMicros.getCountBetweenValues(micros((long) (ms * 1e6)), MAX_MICROS);
  }

  /// From the due time until the generator's thread took the record up.
  public double sendDelayMs(double percentile) {
    return sendDelayMicros.getValueAtPercentile(percentile) / 1e3;
  }

  /// The histogram of [#latencyMs].
  public Histogram latencyMicros() {
    return latencyMicros;
  }

  /// From the due time of a Produce request, or of a closed loop's Fetch request, to its response.
  public Histogram requestMicros() {
    return requestMicros;
  }

  /// Includes truncated batches.
  public long fetchedBytes() {
    return fetchedBytes;
  }

  public long acknowledged() {
    return acknowledged;
  }

  /// Records that were dropped without an attempt, because earlier ones were still waiting.
  public long unsent() {
    return unsent;
  }

  public long retries() {
    return retries;
  }

  /// Responses with a throttle time.
  public long throttled() {
    return throttled;
  }
}
