package io.millrace.coordination.log;

import io.millrace.log.append.AppendOrigin;
import io.millrace.log.format.BatchHeader;
import io.millrace.log.segment.CorruptRange;
import io.millrace.replication.partition.AppendResult;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.partition.PartitionQuery;
import io.millrace.replication.partition.ReadRequest;
import io.millrace.replication.partition.ReadResult;
import io.millrace.replication.partition.Verification;
import io.millrace.replication.waiting.PendingAck;
import io.millrace.runtime.FileSlice;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Set;
import java.util.function.LongConsumer;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/// A [CoordinatorLog] over a partition of this broker.
///
/// The high watermark is followed as a produce with `acks=all` waits for it: after each append,
/// until the partition says that the append is committed, or that this node leads no more
/// ([HighWatermarkListeners]).
final class HostedPartitionLog implements CoordinatorLog {
  /// A larger batch gets a buffer of its own, which is not kept.
  private static final int KEPT_BUFFER_BYTES = 64 << 10;

  /// What a partition knows of a coordinator's batch that has no sequence.
  private static final int NO_SEQUENCE = -1;

  private final Partition partition;
  private final int leaderEpoch;
  private final Set<Long> skipped;
  private volatile long blockedAt = -1;
  private final HighWatermarkListeners listeners = new HighWatermarkListeners();

  /// Belongs to the shard's loop, as appends do.
  private ByteBuffer buffer = ByteBuffer.allocateDirect(4 << 10);

  private final AppendResult answer = new AppendResult();

  HostedPartitionLog(Partition partition, int leaderEpoch, Set<Long> skipped) {
    this.partition = partition;
    this.leaderEpoch = leaderEpoch;
    this.skipped = skipped;
  }

  Partition partition() {
    return partition;
  }

  /// To be called on the shard's loop.
  @Override
  public Appended append(MemoryRecords batches, AppendOrigin origin) {
    ByteBuffer bytes = lend(batches.sizeInBytes());
    bytes.put(batches.buffer().duplicate()).flip();
    partition
        .appends()
        .append(
            bytes,
            0,
            bytes.limit(),
            (short) -1,
            origin,
            ApiKeys.PRODUCE.latestVersion(),
            leaderEpoch,
            answer);
    if (answer.error() == Errors.FENCED_LEADER_EPOCH) {
      // It leads again, and another may have written meanwhile: the shard is about to be reloaded.
      return Appended.refused(Errors.NOT_LEADER_OR_FOLLOWER, answer.message());
    }
    if (answer.error() != Errors.NONE) {
      return Appended.refused(answer.error(), answer.message());
    }
    long nextOffset = answer.lastOffset() + 1;
    follow(nextOffset);
    return Appended.upTo(nextOffset);
  }

  @Override
  public int leaderEpoch() {
    return leaderEpoch;
  }

  @Override
  public Verification beginVerification(long producerId, short epoch, boolean bumps, Object token) {
    return partition.appends().beginVerification(producerId, epoch, NO_SEQUENCE, bumps, token);
  }

  @Override
  public void confirm(long producerId, Object token) {
    partition.appends().confirm(producerId, token);
  }

  private ByteBuffer lend(int size) {
    if (size <= buffer.capacity()) {
      return buffer.clear();
    }
    ByteBuffer larger = ByteBuffer.allocateDirect(Integer.highestOneBit(size - 1) << 1);
    if (larger.capacity() <= KEPT_BUFFER_BYTES) {
      buffer = larger;
    }
    return larger;
  }

  @Override
  public Found read(long offset, ByteBuffer into) throws IOException {
    ReadRequest request = new ReadRequest();
    request.fetchOffset = offset;
    request.maxBytes = into.remaining();
    request.isolation = ReadRequest.Isolation.LOG_END;
    request.minOneBatch = true;
    ReadResult found = new ReadResult();
    partition.read(request, found);
    if (found.error() == Errors.OFFSET_OUT_OF_RANGE) {
      return offset < partition.logStartOffset() ? new Found.BeforeStart() : new Found.BehindEnd();
    }
    if (found.error() != Errors.NONE
        && skips(offset)
        && partition.corruption().rangeAt(offset) instanceof CorruptRange range) {
      partition.corruption().abandon(range);
      return new Found.Batches(range.nextOffset());
    }
    if (found.error() != Errors.NONE) {
      throw found.error().exception();
    }
    FileSlice slice = found.takeSlice();
    if (slice == null) {
      return new Found.AtEnd();
    }
    try {
      return slice.length() > into.remaining()
          ? new Found.Larger(slice.length())
          : new Found.Batches(copy(slice, into));
    } finally {
      slice.release();
    }
  }

  /// Copies the slice's whole batches; the last one may be cut short.
  ///
  /// @return the offset behind them
  private static long copy(FileSlice slice, ByteBuffer into) throws IOException {
    int at = into.position();
    int end = at + slice.length();
    if (slice.file().read(into.duplicate().limit(end), slice.position()) < slice.length()) {
      throw new EOFException(slice.file().path() + " is shorter than its log");
    }
    long nextOffset = -1;
    while (end - at >= BatchHeader.LENGTH_END
        && BatchHeader.hasSaneLength(into, at)
        && BatchHeader.sizeInBytes(into, at) <= end - at) {
      nextOffset = BatchHeader.lastOffset(into, at) + 1;
      at += BatchHeader.sizeInBytes(into, at);
    }
    if (nextOffset < 0) {
      throw new IOException(slice.file().path() + " has no batch at " + slice.position());
    }
    into.position(at);
    return nextOffset;
  }

  @Override
  public void suspect(long offset) {
    partition.suspect(offset);
  }

  @Override
  public void replace(long offset) {
    partition.corruption().replaceBatch(offset);
  }

  @Override
  public void blockedAt(long offset) {
    blockedAt = offset;
  }

  long blockedAt() {
    return blockedAt;
  }

  @Override
  public boolean skips(long offset) {
    return !skipped.isEmpty() && skipped.contains(offset);
  }

  @Override
  public Errors deleteBefore(long offset) {
    return partition.deletions().deleteRecords(offset).error();
  }

  @Override
  public int maxBatchBytes() {
    int[] bytes = new int[1];
    PartitionQuery asked =
        partition.query(-1, (log, _) -> bytes[0] = log.config().maxMessageBytes());
    if (asked.error() != Errors.NONE) {
      throw asked.error().exception();
    }
    return bytes[0];
  }

  @Override
  public long logStartOffset() {
    return partition.logStartOffset();
  }

  @Override
  public long logEndOffset() {
    return partition.logEndOffset();
  }

  @Override
  public long highWatermark() {
    return partition.highWatermark();
  }

  @Override
  public void addHighWatermarkListener(LongConsumer listener) {
    listeners.add(listener, partition::highWatermark);
    follow(partition.logEndOffset());
  }

  @Override
  public void removeHighWatermarkListener(LongConsumer listener) {
    listeners.remove(listener);
  }

  @Override
  public void awaitCommit(long endOffset, Runnable then) {
    if (partition.appends().awaitAck(leaderEpoch, endOffset, true, PendingAck.of(_ -> then.run()))
        != null) {
      then.run();
    }
  }

  /// Has the listeners told once everything below `endOffset` is committed.
  private void follow(long endOffset) {
    PendingAck ack = PendingAck.of(error -> listeners.onAck(endOffset, error));
    Errors outcome = partition.appends().awaitAck(leaderEpoch, endOffset, true, ack);
    if (outcome != null) {
      listeners.onAck(endOffset, outcome);
    }
  }
}
