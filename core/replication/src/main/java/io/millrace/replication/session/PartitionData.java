package io.millrace.replication.session;

/// The fields of one partition in a Fetch request. Filled by the decoder, and reused.
public final class PartitionData {
  public int currentLeaderEpoch = -1;
  public long fetchOffset;
  public int lastFetchedEpoch = -1;
  public long logStartOffset = -1;
  public int maxBytes;

  /// Whether the request only acknowledges, and reading continues after the batches already sent.
  /// See [io.millrace.replication.follower.Pipelining].
  public boolean continues;

  void copyFrom(PartitionData other) {
    currentLeaderEpoch = other.currentLeaderEpoch;
    fetchOffset = other.fetchOffset;
    lastFetchedEpoch = other.lastFetchedEpoch;
    logStartOffset = other.logStartOffset;
    maxBytes = other.maxBytes;
    continues = other.continues;
  }
}
