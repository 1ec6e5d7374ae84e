package io.millrace.directories;

/// Recognizes a log that takes bulk data, with a leaky bucket. Belongs to the journal's loop.
final class WriteRate {

  /// Below 2 MB/s, sharing the journal's syncs costs less than writing the data twice.
  private static final long NANOS_PER_BYTE = 500;

  /// A log must be so far ahead of that rate. A single large request is no bulk load yet.
  private static final long BULK_BYTES = Long.getLong("x.bulk", 256 << 10);

  private long appendedBytes;
  private long updatedNanos;
  private long excessBytes;

  /// @param totalBytes appended since the log was opened
  void update(long totalBytes, long nowNanos) {
    long drained = Math.max(0, nowNanos - updatedNanos) / NANOS_PER_BYTE;
    long left = Math.max(0, excessBytes - drained);
    excessBytes = Math.min(2 * BULK_BYTES, left + totalBytes - appendedBytes);
    appendedBytes = totalBytes;
    updatedNanos = nowNanos;
  }

  boolean isBulk() {
    return excessBytes >= BULK_BYTES;
  }
}
