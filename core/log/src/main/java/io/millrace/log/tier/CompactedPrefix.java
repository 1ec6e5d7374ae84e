package io.millrace.log.tier;

/// The part of a local log that was compacted before tiering was enabled.
///
/// Replicas compact independently, so one may have removed a tombstone or an abort marker whose
/// records another still has. Reading this prefix after another replica's segments would bring
/// those records back. It is therefore uploaded as a unit, and deleted from the disk as a unit.
///
/// @param endOffset from here on the log is unmodified, and may follow any replica's segments
/// @param completeAt all records that replaced removed ones, and their markers, are below this
///   offset
/// @param revision of the log when it was scanned
public record CompactedPrefix(long endOffset, long completeAt, int revision) {

  /// For a log that was never compacted locally.
  public static final CompactedPrefix NONE = new CompactedPrefix(0, 0, 0);
}
