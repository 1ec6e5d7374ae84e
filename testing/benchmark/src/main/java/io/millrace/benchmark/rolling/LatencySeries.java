package io.millrace.benchmark.rolling;

import java.util.ArrayList;
import java.util.List;

/// The p99 of each second of a run, whose first seconds are undisturbed.
///
/// A second is *calm* if its p99 is at most 10 ms, or twice that of the undisturbed seconds. Their
/// worst tenth is left out, so that one pause does not set the limit.
final class LatencySeries {
  private static final double MIN_LIMIT_MS = 10;

  private final int calmSeconds;
  private final List<Double> p99Ms = new ArrayList<>();

  /// @param calmSeconds the length of the undisturbed start, and of the calm that counts as settled
  LatencySeries(int calmSeconds) {
    this.calmSeconds = calmSeconds;
  }

  /// @param ms NaN if no record arrived
  void add(double ms) {
    p99Ms.add(ms);
  }

  int seconds() {
    return p99Ms.size();
  }

  double[] values() {
    return p99Ms.stream().mapToDouble(Double::doubleValue).toArray();
  }

  double undisturbedMs() {
    List<Double> sorted =
        p99Ms.stream().limit(calmSeconds).filter(ms -> !ms.isNaN()).sorted().toList();
    return sorted.isEmpty() ? 0 : sorted.get(Math.ceilDiv(9 * sorted.size(), 10) - 1);
  }

  /// Records that are held up for whole seconds count in the second of their arrival.
  double worstMs() {
    return p99Ms.stream().skip(calmSeconds).filter(ms -> !ms.isNaN()).reduce(0.0, Math::max);
  }

  /// Whether the last seconds are calm, and all of them at or after `second`.
  boolean hasSettledSince(int second) {
    return seconds() - Math.max(second, calmSince()) >= calmSeconds;
  }

  /// The second after the last one that was not calm.
  int calmSince() {
    double limitMs = Math.max(MIN_LIMIT_MS, 2 * undisturbedMs());
    int second = seconds();
    while (second > 0 && p99Ms.get(second - 1) <= limitMs) {
      second--;
    }
    return second;
  }
}
