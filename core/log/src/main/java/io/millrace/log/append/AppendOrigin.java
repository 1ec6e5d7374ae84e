package io.millrace.log.append;

/// Who asks for an append; decides what is checked (Kafka's `AppendOrigin`).
public enum AppendOrigin {
  /// A produce request: everything is checked, control batches are refused.
  CLIENT,
  /// The same, and an [InlineValidator] or a [BatchOpening] has validated its records.
  CLIENT_OPENED,
  /// A coordinator of this node: producer epochs are checked, control batches (transaction markers)
  /// are allowed.
  COORDINATOR,
  /// The same for the marker of a transaction whose client's epoch went up with it (KIP-890): it is
  /// later than everything of that transaction, or it is too late.
  LATEST_MARKER,
  /// The Raft leader: offsets and epochs are already in the batches and are kept.
  RAFT_LEADER,
  /// A follower storing what its leader stored: only integrity and order are checked.
  REPLICATION;

  /// Whether a produce request asks.
  public boolean isClient() {
    return this == CLIENT || this == CLIENT_OPENED;
  }
}
