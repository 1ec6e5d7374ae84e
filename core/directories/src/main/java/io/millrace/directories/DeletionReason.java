package io.millrace.directories;

/// Why a replica's whole log is deleted.
public sealed interface DeletionReason {
  /// The log goes to the trash.
  record TopicDeleted(long highWatermark, boolean inSync) implements DeletionReason {}

  /// Other brokers have the partition now. The trash keeps the log until they have its records.
  ///
  /// @param handoverEpoch the leader epoch after the removal, if the replica followed or led until
  ///   then; otherwise -1
  record Reassigned(long highWatermark, int handoverEpoch) implements DeletionReason {
    /// For a log that was never served.
    public Reassigned() {
      this(0, -1);
    }

    /// Only the high watermark of a replica that took part until its removal is current.
    long uncommittedOffset() {
      return handoverEpoch >= 0 ? highWatermark : Long.MAX_VALUE;
    }
  }
}
