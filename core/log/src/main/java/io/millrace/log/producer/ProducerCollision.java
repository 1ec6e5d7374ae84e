package io.millrace.log.producer;

import io.millrace.log.format.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// How a batch relates to the state of its producer id, in a log that also has batches from another
/// cluster. Two clusters can have issued the same id, and a failover can lose a producer's last
/// batches.
public enum ProducerCollision {
  /// The usual checks apply.
  NONE,
  /// The state belongs to another producer, or to another cluster's transaction coordinator.
  OTHER_PRODUCER,
  /// The batch does not continue the mirrored sequence.
  GAP;

  /// Every cluster issues ids below this until it is linked.
  private static final long SHARED_IDS = 1L << 40;

  /// Reads stored batch headers.
  @FunctionalInterface
  public interface Headers {
    /// Null if the batch at this offset is no longer on disk.
    @Nullable ByteBuffer at(long offset) throws IOException;
  }

  /// For the start or the end of a transaction.
  ///
  /// @param switchOffset the first offset that this cluster has written
  public static ProducerCollision ofTransaction(@Nullable ProducerState state, long switchOffset) {
    return state != null && isIdle(state) && state.lastWriteOffset() < switchOffset
        ? OTHER_PRODUCER
        : NONE;
  }

  /// Whether the producer's open transaction came from another cluster. The switch offset may be
  /// too high for deleted records, so a transaction that begins among them is judged by its end.
  public static boolean hasMirroredTransaction(
      @Nullable ProducerState state, long switchOffset, long logStartOffset) {
    if (state == null || state.currentTxnFirstOffset < 0) {
      return false;
    }
    long first = state.currentTxnFirstOffset;
    return (first < logStartOffset ? state.lastWriteOffset() : first) < switchOffset;
  }

  public static ProducerCollision ofBatch(
      @Nullable ProducerState state, ByteBuffer bytes, int at, long switchOffset, Headers stored)
      throws IOException {
    if (state == null || !isIdle(state) || BatchHeader.isTransactional(bytes, at)) {
      return ofTransaction(state, switchOffset);
    }
    boolean mirrored = state.lastWriteOffset() < switchOffset;
    if (!mirrored && state.producerId >= SHARED_IDS) {
      return NONE;
    }
    short epoch = BatchHeader.producerEpoch(bytes, at);
    int first = BatchHeader.baseSequence(bytes, at);
    int last = BatchHeader.lastSequence(bytes, at);
    int duplicate = state.duplicateOf(epoch, first, last);
    if (duplicate >= 0) {
      ByteBuffer header = stored.at(state.firstOffsetOf(duplicate));
      return (header == null ? !mirrored : isRetry(header, bytes, at)) ? NONE : OTHER_PRODUCER;
    }
    if (epoch == state.epoch ? state.continuesWith(first) : epoch > state.epoch && first == 0) {
      return NONE;
    }
    if (first == 0 && (mirrored || epoch == state.epoch)) {
      return OTHER_PRODUCER;
    }
    return mirrored ? GAP : NONE;
  }

  /// Whether the batch has the sequences of a stored one, but other content.
  public static boolean isFalseDuplicate(
      @Nullable ProducerState state, ByteBuffer bytes, int at, Headers stored) throws IOException {
    if (state == null || state.producerId >= SHARED_IDS || BatchHeader.isTransactional(bytes, at)) {
      return false;
    }
    int duplicate =
        state.duplicateOf(
            BatchHeader.producerEpoch(bytes, at),
            BatchHeader.baseSequence(bytes, at),
            BatchHeader.lastSequence(bytes, at));
    return duplicate >= 0
        && stored.at(state.firstOffsetOf(duplicate)) instanceof ByteBuffer header
        && !isRetry(header, bytes, at);
  }

  private static boolean isIdle(ProducerState state) {
    return state.epoch >= 0 && state.currentTxnFirstOffset < 0;
  }

  /// A leader changes the checksum when it recompresses a batch or sets its maximum timestamp.
  private static boolean isRetry(ByteBuffer stored, ByteBuffer bytes, int at) {
    boolean rewritten =
        BatchHeader.attributes(stored, 0) != BatchHeader.attributes(bytes, at)
            || BatchHeader.maxTimestamp(bytes, at) <= 0;
    return rewritten
        ? BatchHeader.baseTimestamp(stored, 0) == BatchHeader.baseTimestamp(bytes, at)
        : BatchHeader.checksum(stored, 0) == BatchHeader.checksum(bytes, at);
  }
}
