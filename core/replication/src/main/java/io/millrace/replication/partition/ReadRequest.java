package io.millrace.replication.partition;

/// What a fetch asks of one partition. Filled by the caller, used again.
public final class ReadRequest {

  /// How far a reader may see.
  public enum Isolation {
    /// Replicas: up to the log end.
    LOG_END,
    /// Consumers, read_uncommitted: up to the high watermark.
    HIGH_WATERMARK,
    /// Consumers, read_committed: up to the last stable offset.
    COMMITTED
  }

  /// The leader epoch that the reader knows, -1 for none.
  public int currentLeaderEpoch = -1;

  public long fetchOffset;

  /// Epoch of the last record that the reader has, -1 for none.
  public int lastFetchedEpoch = -1;

  public int maxBytes;
  public Isolation isolation = Isolation.HIGH_WATERMARK;

  /// Whether the first batch is given whole even when larger than `maxBytes`.
  public boolean minOneBatch;

  /// False when a follower's copy will do (KIP-392).
  public boolean leaderOnly = true;

  /// Where the reader wants no records: only how far the log goes.
  public boolean offsetsOnly;

  /// False if the reader may send less than it reads, and calls [Partition#countSent].
  public boolean countsTraffic = true;

  /// The follower that fetches, -1 for a consumer.
  public int replicaId = -1;

  /// The follower's incarnation, -1 when it does not tell.
  public long replicaEpoch = -1;

  /// The follower's log start offset.
  public long followerLogStart = -1;

  /// Whether the fetch offset acknowledges what lies below it: at a follower's request, once, not
  /// when a delayed fetch reads again.
  public boolean isProgress;

  /// In a pipelined session, the offset after the batches that were already sent; otherwise -1.
  public long sentOffset = -1;

  /// The offset to read from.
  long readOffset() {
    return sentOffset < 0 ? fetchOffset : Math.max(fetchOffset, sentOffset);
  }

  /// See [io.millrace.replication.follower.ImpairedFetch].
  public boolean followerImpaired;

  /// Whether the follower is impaired and asks for no records.
  public boolean followerPaused;

  /// Whether a lookup that needs the device returns nothing, and signals the watchers later.
  public boolean cachedOnly;

  /// Whether the fetch has ended its wait, and responds with this read's result.
  public boolean expired;
}
