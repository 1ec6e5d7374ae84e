package io.millrace.management.hot;

import java.util.Comparator;

/// What a key brings to its partition.
///
/// @param bytes estimated from samples; to be compared with [PartitionTraffic#sampled]
public record KeyTraffic(RecordKey key, long bytes) {

  /// Equally busy keys come in the order of their names, in every process.
  static final Comparator<KeyTraffic> BUSIEST_FIRST =
      Comparator.comparingLong(KeyTraffic::bytes)
          .reversed()
          .thenComparing(traffic -> traffic.key().encoded());
}
