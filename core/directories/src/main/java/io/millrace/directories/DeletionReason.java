package io.millrace.directories;

/// Why a replica's whole log is deleted.
public sealed interface DeletionReason {
  /// The log goes to the trash.
  record TopicDeleted(long highWatermark, boolean inSync) implements DeletionReason {}

  /// Other brokers have the partition now.
  record Reassigned() implements DeletionReason {}
}
