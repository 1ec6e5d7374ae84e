package io.millrace.replication.partition;

import io.millrace.log.epoch.EpochEnd;
import io.millrace.log.segment.AbortedTransaction;
import io.millrace.replication.limits.ReplicationThrottle;
import io.millrace.runtime.Connection;
import io.millrace.runtime.DiskFile;
import io.millrace.runtime.FileSlice;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// What one partition has for a fetch. Filled by [Partition#read], read by whoever passed it, then
/// used again.
public final class ReadResult {

  Errors error = Errors.NONE;
  long progress;
  long highWatermark;
  long lastStableOffset;
  long possibleHighWatermark = -1;
  long logStartOffset;
  @Nullable EpochEnd diverging;
  @Nullable List<AbortedTransaction> aborted;
  ReplicationThrottle throttle = ReplicationThrottle.NONE;
  boolean atEnd;
  boolean more;
  int remoteWaitMs;
  long endOffset = -1;
  long readOffset = -1;
  long nextOffset = -1;
  private int preferredReplica = -1;

  // The records, as the parts of a FileSlice, so that a fetch allocates none.
  private @Nullable DiskFile file;
  private long position;
  private int bytes;
  private boolean recent;

  /// Forgets what the last read said; its records must have been given back.
  public void clear() {
    error = Errors.NONE;
    forgetRecords();
    progress = -1;
    highWatermark = -1;
    lastStableOffset = -1;
    possibleHighWatermark = -1;
    logStartOffset = -1;
    diverging = null;
    aborted = null;
    throttle = ReplicationThrottle.NONE;
    atEnd = false;
    more = false;
    remoteWaitMs = 0;
    endOffset = -1;
    readOffset = -1;
    nextOffset = -1;
    preferredReplica = -1;
  }

  /// There is nothing to read, for this reason.
  public void refuse(Errors why) {
    clear();
    error = why;
  }

  public Errors error() {
    return error;
  }

  /// Takes over one reference to the file.
  void setRecords(DiskFile records, long at, int length, boolean isRecent) {
    file = records;
    position = at;
    bytes = length;
    recent = isRecent;
  }

  void setRecords(FileSlice slice) {
    setRecords(slice.file(), slice.position(), slice.length(), slice.recent());
  }

  /// The records, or null. Their reference stays with this result. Allocates.
  public @Nullable FileSlice slice() {
    return file == null ? null : new FileSlice(file, position, bytes, recent);
  }

  /// Takes the records out; their reference goes with them.
  public @Nullable FileSlice takeSlice() {
    FileSlice records = slice();
    forgetRecords();
    return records;
  }

  /// Queues the records, if there are any, and hands their reference to the connection.
  public void transferTo(Connection out) {
    DiskFile records = file;
    if (records != null) {
      int length = bytes;
      forgetRecords();
      out.write(records, position, length, recent);
    }
  }

  /// Gives the records' reference back, if there are any.
  public void release() {
    DiskFile records = file;
    if (records != null) {
      forgetRecords();
      records.release();
    }
  }

  private void forgetRecords() {
    file = null;
    bytes = 0;
  }

  public int bytes() {
    return bytes;
  }

  /// Whether the read has succeeded, and `offset` is the end of what the reader could see.
  public boolean endsAt(long offset) {
    return offset == endOffset && offset >= 0 && offset >= logStartOffset;
  }

  /// Becomes the result of a consumer's read at the offset where this one [#endsAt].
  public void skipToEnd() {
    release();
    aborted = aborted == null ? null : List.of();
    atEnd = true;
    more = false;
    remoteWaitMs = 0;
  }

  /// [Partition#progress] at the time of the read.
  public long progress() {
    return progress;
  }

  public long highWatermark() {
    return highWatermark;
  }

  public long lastStableOffset() {
    return lastStableOffset;
  }

  /// The high watermark for the response. A consumer takes it for the end of the partition, so it
  /// is never below an acknowledged record. While a new leader confirms the records of earlier
  /// epochs, it therefore lies above the records that can be read.
  public long reportedHighWatermark() {
    return Math.max(highWatermark, possibleHighWatermark);
  }

  /// The same for a `read_committed` consumer.
  public long reportedStableOffset() {
    return highWatermark < possibleHighWatermark ? possibleHighWatermark : lastStableOffset;
  }

  public long logStartOffset() {
    return logStartOffset;
  }

  /// Where the reader's log leaves the leader's (KIP-595); null when it does not.
  public @Nullable EpochEnd diverging() {
    return diverging;
  }

  /// For read_committed: the aborted transactions that touch the records; null otherwise.
  public @Nullable List<AbortedTransaction> aborted() {
    return aborted;
  }

  /// The quotas that the records count against.
  public ReplicationThrottle throttle() {
    return throttle;
  }

  /// Whether the reader has all that it may see, so that nothing is to be had before the partition
  /// moves on; of a follower also that its fetches change nothing ([LeaderReplica#isUnaffectedBy]).
  public boolean atEnd() {
    return atEnd;
  }

  /// Whether there are records that the reader may have, and only this response has no room for
  /// them: there is nothing to wait for.
  public boolean more() {
    return more;
  }

  /// For a pipelined follower, the offset that was read from; otherwise -1.
  public long readOffset() {
    return readOffset;
  }

  /// For a pipelined follower, the offset to read from next; otherwise -1.
  public long nextOffset() {
    return nextOffset;
  }

  /// How long to wait for records that are on their way from remote storage; 0 where none are.
  public int remoteWaitMs() {
    return remoteWaitMs;
  }

  /// The broker that the consumer had better read from, -1 for this one (KIP-392).
  public int preferredReplica() {
    return preferredReplica;
  }

  /// Sends the consumer elsewhere.
  public void preferReplica(int broker) {
    preferredReplica = broker;
  }
}
