package io.millrace.console.figures;

import java.util.Collection;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// The cluster's current throughput, and its latency and errors in the last minute. Null is
/// unknown.
///
/// @param records produced per second
/// @param produceP50Ms also null without Produce requests
/// @param errors per second
public record ClientLoad(
    @Nullable Double records,
    @Nullable Double produceP50Ms,
    @Nullable Double produceP99Ms,
    @Nullable Double errors) {

  private static final int BUCKETS = 32;

  /// @param windows of all brokers that have responded
  static ClientLoad of(Collection<Rates> rates, List<RequestWindow> windows) {
    Double records = rates.isEmpty() ? null : rates.stream().mapToDouble(Rates::records).sum();
    if (windows.isEmpty() || !windows.stream().allMatch(RequestWindow::isKnown)) {
      return new ClientLoad(records, null, null, null);
    }
    long[] times =
        IntStream.range(0, BUCKETS)
            .mapToLong(i -> windows.stream().mapToLong(it -> it.produceTimes(i)).sum())
            .toArray();
    return new ClientLoad(
        records,
        quantileMs(times, 0.5),
        quantileMs(times, 0.99),
        windows.stream().mapToDouble(RequestWindow::errorsPerSecond).sum());
  }

  /// Interpolates within a bucket, as Prometheus does.
  private static @Nullable Double quantileMs(long[] times, double share) {
    double rank = share * LongStream.of(times).sum();
    for (int i = 0; i < times.length; i++) {
      if (times[i] > 0 && rank <= times[i]) {
        return Math.scalb(1 + rank / times[i], i - 1) / 1e3;
      }
      rank -= times[i];
    }
    return null;
  }
}
