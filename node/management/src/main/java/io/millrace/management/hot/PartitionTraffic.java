package io.millrace.management.hot;

import java.util.List;

/// What came into one partition in the last minutes, as its leader tells.
///
/// @param bytesIn appended for clients in the last 5 to 10 minutes
/// @param size bytes on disk
/// @param sampled bytes that the keys' figures are parts of; 0 where no keys were counted
/// @param error the margin of error of each key's bytes, at about 95 % confidence
/// @param keys the busiest first
/// @param keyed the part of `sampled` that has a key, busy or not
public record PartitionTraffic(
    int partition,
    long bytesIn,
    long size,
    long sampled,
    long error,
    List<KeyTraffic> keys,
    long keyed) {

  /// The part of the partition's bytes that a key brings, from 0 to 1.
  public double share(KeyTraffic key) {
    return sampled == 0 ? 0 : (double) key.bytes() / sampled;
  }

  /// The margin of error of [#share], from 0 to 1.
  public double shareError() {
    return sampled == 0 ? 1 : (double) error / sampled;
  }
}
