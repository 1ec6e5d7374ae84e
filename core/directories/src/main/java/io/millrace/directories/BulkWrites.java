package io.millrace.directories;

/// Selects the appends that are synced in their segments instead of the journal, so that they are
/// written once. Belongs to the journal's loop.
///
/// A segment's sync also writes its metadata, and serves one log. That pays for large appends
/// always. For full batches of a usual size, it pays while the directory takes much data, and few
/// logs need such a sync.
final class BulkWrites {

  private static final int LARGE_BYTES = 64 << 10;

  /// Less than a full batch of the Java producer.
  private static final int FULL_BATCH_BYTES = 12 << 10;

  /// The bucket drains at 4 MB/s.
  private static final long NANOS_PER_BYTE = 250;

  private static final long BULK_LEVEL_BYTES = 256 << 10;

  /// A leaky bucket of the full batches.
  private long levelBytes;

  private long updatedNanos;

  /// @param bytes that one log has to sync
  /// @param fewFlushes whether the directory's [FlushQueue] is short
  boolean bypassesJournal(int bytes, boolean fewFlushes, long nowNanos) {
    if (bytes < FULL_BATCH_BYTES) {
      return false;
    }
    long drained = Math.max(0, nowNanos - updatedNanos) / NANOS_PER_BYTE;
    levelBytes = Math.min(2 * BULK_LEVEL_BYTES, Math.max(0, levelBytes - drained) + bytes);
    updatedNanos = nowNanos;
    return bytes >= LARGE_BYTES || (fewFlushes && levelBytes >= BULK_LEVEL_BYTES);
  }
}
