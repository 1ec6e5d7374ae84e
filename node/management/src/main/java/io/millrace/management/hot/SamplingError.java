package io.millrace.management.hot;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Estimates one margin of error for the byte counts of all keys of a partition.
///
/// The sampling unit is the batch, whose records are often correlated. Its variance is estimated
/// from the difference between successive batches, for the key whose share differs most. It is
/// never taken to be less than that of independent records. Records that were read add no error.
final class SamplingError {

  /// The largest possible variance of a share.
  private static final double MAX_VARIANCE = 0.25;

  /// By the hash of the key, so that the keys of a batch are not retained.
  private @Nullable Map<Integer, Double> previousShares;

  private double olderVariance;
  private double newerVariance;

  /// @param shares of each key in the batch, by its hash
  /// @param read the number of records read from the batch
  /// @param records the number of records that they represent
  /// @param bytes the size of the represented records
  void addBatch(Map<Integer, Double> shares, int read, long records, long bytes) {
    double variance = MAX_VARIANCE;
    if (previousShares != null) {
      double change =
          Math.max(maxIncrease(previousShares, shares), maxIncrease(shares, previousShares));
      variance = Math.max(change * change / 2, MAX_VARIANCE / read);
    }
    previousShares = shares;
    double unread = Math.max(0, 1 - (double) read / records);
    newerVariance += unread * variance * bytes * bytes;
  }

  private static double maxIncrease(Map<Integer, Double> from, Map<Integer, Double> to) {
    return to.entrySet().stream()
        .mapToDouble(key -> key.getValue() - from.getOrDefault(key.getKey(), 0.0))
        .max()
        .orElse(0);
  }

  void addToOlder(SamplingError sample) {
    olderVariance += sample.olderVariance + sample.newerVariance;
  }

  /// Drops the older half of the window.
  void turn() {
    olderVariance = newerVariance;
    newerVariance = 0;
  }

  /// Two standard errors: about 95 % confidence.
  long marginBytes() {
    return Math.round(2 * Math.sqrt(olderVariance + newerVariance));
  }
}
