package io.millrace.log.producer;

import io.millrace.log.format.BatchHeader;
import java.nio.ByteBuffer;

/// One producer: its epoch, its last five batches and its open transaction.
///
/// Five, because a client has at most five requests in flight to a broker: a repetition can be of
/// any of them. It can be of an older one, too: a client that hears of a new leader sends on, while
/// the old leader has not answered. So the length of the unbroken *run* of sequences up to the
/// newest is known as well: what lies in the run is in the log, although nothing tells where.
///
/// This is the unpacked form of a row in a [ProducerPage].
public final class ProducerState {

  static final int BATCHES = 5;
  private static final int MOST_BEHIND = 1 << 30;

  long producerId;
  short epoch;
  int coordinatorEpoch;
  long lastTimestampMs;

  /// -1 when no transaction is open.
  long currentTxnFirstOffset;

  /// -1 if unknown: snapshots do not have it.
  long lastMarkerOffset;

  /// Budget sweeps since the last request. Timestamps cannot tell this, because clients set them.
  byte idleSweeps;

  // The remembered batches by their age: 0 is the newest.
  final int[] lastSequences = new int[BATCHES];
  final long[] lastOffsets = new long[BATCHES];
  final int[] offsetDeltas = new int[BATCHES];
  final long[] timestamps = new long[BATCHES];
  int count;

  /// Records of this epoch whose sequences follow one another without a gap up to the newest. It
  /// saturates, far above [#MOST_BEHIND].
  int run;

  ProducerState(long producerId, short epoch, int coordinatorEpoch, long lastTimestampMs) {
    reset(producerId, epoch, coordinatorEpoch, lastTimestampMs);
  }

  /// Becomes a state without batches and transactions.
  void reset(long producerId, short epoch, int coordinatorEpoch, long lastTimestampMs) {
    this.producerId = producerId;
    this.epoch = epoch;
    this.coordinatorEpoch = coordinatorEpoch;
    this.lastTimestampMs = lastTimestampMs;
    currentTxnFirstOffset = -1;
    lastMarkerOffset = -1;
    idleSweeps = 0;
    count = 0;
    run = 0;
  }

  public short epoch() {
    return epoch;
  }

  boolean isEmpty() {
    return count == 0;
  }

  /// -1 when no batch is remembered.
  public int lastSequence() {
    return count == 0 ? -1 : lastSequences[0];
  }

  public long lastOffset() {
    return count == 0 ? -1 : lastOffsets[0];
  }

  /// The offset of the last batch or marker; -1 if unknown.
  long lastWriteOffset() {
    return Math.max(lastOffset(), lastMarkerOffset);
  }

  public int lastOffsetDelta() {
    return count == 0 ? 0 : offsetDeltas[0];
  }

  /// The remembered batch with exactly this epoch and range of sequences, -1 when there is none.
  int duplicateOf(short batchEpoch, int firstSequence, int lastSequence) {
    if (batchEpoch != epoch) {
      return -1;
    }
    for (int age = count - 1; age >= 0; age--) {
      if (lastSequences[age] == lastSequence && firstSequenceOf(age) == firstSequence) {
        return age;
      }
    }
    return -1;
  }

  /// Whether these sequences of this epoch are stored, all of them before the oldest remembered
  /// batch. Sequences wrap, so that half of them count as behind the newest at most.
  boolean isBehind(short batchEpoch, int firstSequence, int lastSequence) {
    if (batchEpoch != epoch || count == 0) {
      return false;
    }
    int toOldest = behind(firstSequenceOf(count - 1));
    int toLast = behind(lastSequence);
    int toFirst = behind(firstSequence);
    return toOldest < toLast && toLast <= toFirst && toFirst < run && toFirst <= MOST_BEHIND;
  }

  /// How many sequences back from the newest.
  private int behind(int sequence) {
    return (lastSequence() - sequence) & Integer.MAX_VALUE;
  }

  /// Where the oldest remembered batch begins: all that is older lies below.
  long oldestOffset() {
    return firstOffsetOf(count - 1);
  }

  int firstSequenceOf(int age) {
    return BatchHeader.subtractFromSequence(lastSequences[age], offsetDeltas[age]);
  }

  long firstOffsetOf(int duplicate) {
    return lastOffsets[duplicate] - offsetDeltas[duplicate];
  }

  long lastOffsetOf(int duplicate) {
    return lastOffsets[duplicate];
  }

  long timestampOf(int duplicate) {
    return timestamps[duplicate];
  }

  /// Whether a batch that begins with `firstSequence` continues this producer's sequence.
  boolean continuesWith(int firstSequence) {
    int last = lastSequence();
    return firstSequence == last + 1L || (firstSequence == 0 && last == Integer.MAX_VALUE);
  }

  void addBatch(
      short batchEpoch, int lastSequence, long lastOffset, int offsetDelta, long timestampMs) {
    toEpoch(batchEpoch);
    boolean follows = continuesWith(BatchHeader.subtractFromSequence(lastSequence, offsetDelta));
    run((follows ? run : 0L) + offsetDelta + 1);
    count = Math.min(count + 1, BATCHES);
    System.arraycopy(lastSequences, 0, lastSequences, 1, count - 1);
    System.arraycopy(lastOffsets, 0, lastOffsets, 1, count - 1);
    System.arraycopy(offsetDeltas, 0, offsetDeltas, 1, count - 1);
    System.arraycopy(timestamps, 0, timestamps, 1, count - 1);
    set(0, lastSequence, lastOffset, offsetDelta, timestampMs);
    lastTimestampMs = timestampMs;
  }

  void set(int age, int lastSequence, long lastOffset, int offsetDelta, long timestampMs) {
    lastSequences[age] = lastSequence;
    lastOffsets[age] = lastOffset;
    offsetDeltas[age] = offsetDelta;
    timestamps[age] = timestampMs;
  }

  void run(long records) {
    run = Math.clamp(records, 0, Integer.MAX_VALUE);
  }

  void writeBatch(ByteBuffer out, int age) {
    out.putInt(lastSequences[age])
        .putLong(lastOffsets[age])
        .putInt(offsetDeltas[age])
        .putLong(timestamps[age]);
  }

  /// Reads what [#writeBatch] wrote: a batch before all that are remembered, fewer than five.
  void readOlderBatch(ByteBuffer in) {
    set(count++, in.getInt(), in.getLong(), in.getInt(), in.getLong());
  }

  /// A new epoch begins with no batches.
  void toEpoch(short newEpoch) {
    idleSweeps = 0;
    if (newEpoch != epoch) {
      epoch = newEpoch;
      count = 0;
      run = 0;
    }
  }
}
