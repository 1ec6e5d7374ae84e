package io.millrace.toolkit.load.wire;

import io.millrace.admin.text.Counts;
import org.apache.kafka.common.record.internal.CompressionType;

/// The contents of each Produce request.
///
/// @param valueBytes the size of a value before compression
/// @param keys the number of distinct keys; 0 for records without a key
public record BatchFormat(int valueBytes, int records, int keys, CompressionType compression) {
  /// Its length, attributes, deltas, key, and the lengths of its fields.
  private static final int MAX_RECORD_OVERHEAD = 13 + Keys.BYTES;

  /// One uncompressed record without a key.
  public static BatchFormat single(int valueBytes) {
    return new BatchFormat(valueBytes, 1, 0, CompressionType.NONE);
  }

  /// An upper bound for the size of a batch before compression.
  public long maxBytes() {
    return Batches.HEADER_BYTES + (long) records * (valueBytes + MAX_RECORD_OVERHEAD);
  }

  public String description() {
    return "%s of %s B per request%s%s"
        .formatted(
            records == 1 ? "one record" : Counts.of(records, "record"),
            Counts.grouped(valueBytes),
            keys == 0 ? "" : ", " + Counts.of(keys, "key"),
            compression == CompressionType.NONE ? "" : ", " + compression.name);
  }
}
