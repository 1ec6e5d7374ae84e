package io.millrace.log.producer;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Up to [#ROWS] producer states, packed into arrays without loss. A row has ten words:
///
/// | word | content |
/// |---|---|
/// | 0 | producer id |
/// | 1, 2 | last offset and timestamp of the newest batch |
/// | 3 | its last sequence (32 bits), and the length of the run (32) |
/// | 4 | its offset delta (32), epoch (16), idle sweeps (8), flags (5), number of batches (3) |
/// | 5 | the offset deltas of the four older batches (16 each) |
/// | 6 to 9 | for each of them, the distance to the newest in offsets (32) and milliseconds (32) |
///
/// The sequence of an older batch follows from the next one's. Two more arrays appear with the
/// first row that needs them: one for transactions, and one for older batches that do not fit this
/// form.
final class ProducerPage {

  static final int ROWS = 64;

  private static final int ID = 0;
  private static final int OFFSET = 1;
  private static final int TIMESTAMP = 2;
  private static final int SEQUENCE = 3;
  private static final int STATUS = 4;
  private static final int DELTAS = 5;
  private static final int DISTANCES = 6;
  private static final int ROW_WORDS = 10;

  private static final int COUNT_MASK = 0b111;
  private static final int HAS_TRANSACTION = 1 << 3;
  private static final int HAS_OVERFLOW = 1 << 4;

  /// First offset, marker offset, last timestamp, coordinator epoch.
  private static final int TRANSACTION_WORDS = 4;

  /// Last offset, timestamp, and last sequence with offset delta.
  private static final int BATCH_WORDS = 3;

  private static final int OVERFLOW_WORDS = (ProducerState.BATCHES - 1) * BATCH_WORDS;

  private long[] rows = new long[ROW_WORDS];
  private long @Nullable [] transactions;
  private long @Nullable [] overflow;

  long producerId(int row) {
    return rows[row * ROW_WORDS + ID];
  }

  /// The heap that the two optional arrays take.
  int extraBytes() {
    return Long.BYTES
        * ((transactions == null ? 0 : transactions.length)
            + (overflow == null ? 0 : overflow.length));
  }

  ProducerPage copy() {
    ProducerPage copy = new ProducerPage();
    copy.rows = rows.clone();
    copy.transactions = transactions == null ? null : transactions.clone();
    copy.overflow = overflow == null ? null : overflow.clone();
    return copy;
  }

  void load(int row, ProducerState state) {
    int at = row * ROW_WORDS;
    long status = rows[at + STATUS];
    state.reset(rows[at + ID], (short) (status >> 16), -1, rows[at + TIMESTAMP]);
    state.idleSweeps = (byte) (status >> 8);
    state.count = (int) status & COUNT_MASK;
    state.run = (int) rows[at + SEQUENCE];
    state.set(0, high(rows[at + SEQUENCE]), rows[at + OFFSET], high(status), rows[at + TIMESTAMP]);
    if ((status & HAS_OVERFLOW) != 0 && overflow != null) {
      loadOverflow(overflow, row * OVERFLOW_WORDS, state);
    } else {
      loadOlder(at, state);
    }
    if ((status & HAS_TRANSACTION) != 0 && transactions != null) {
      int from = row * TRANSACTION_WORDS;
      state.currentTxnFirstOffset = transactions[from];
      state.lastMarkerOffset = transactions[from + 1];
      state.lastTimestampMs = transactions[from + 2];
      state.coordinatorEpoch = (int) transactions[from + 3];
    }
  }

  private void loadOlder(int at, ProducerState state) {
    int sequence = state.lastSequences[0];
    for (int age = 1; age < state.count; age++) {
      sequence = (sequence - state.offsetDeltas[age - 1] - 1) & Integer.MAX_VALUE;
      long distances = rows[at + DISTANCES + age - 1];
      state.lastSequences[age] = sequence;
      state.lastOffsets[age] = state.lastOffsets[0] - (distances >> Integer.SIZE);
      state.offsetDeltas[age] = (char) (rows[at + DELTAS] >> Character.SIZE * (age - 1));
      state.timestamps[age] = state.timestamps[0] - (int) distances;
    }
  }

  private static void loadOverflow(long[] words, int start, ProducerState state) {
    for (int age = 1, at = start; age < state.count; age++, at += BATCH_WORDS) {
      state.set(age, high(words[at + 2]), words[at], (int) words[at + 2], words[at + 1]);
    }
  }

  void store(int row, ProducerState state) {
    rows = withRow(rows, row, ROW_WORDS);
    int at = row * ROW_WORDS;
    long timestampMs = state.isEmpty() ? state.lastTimestampMs : state.timestamps[0];
    int flags = state.count;
    if (!storeOlder(at, state)) {
      flags |= HAS_OVERFLOW;
      storeOverflow(row, state);
    }
    if (state.currentTxnFirstOffset != -1
        || state.lastMarkerOffset != -1
        || state.coordinatorEpoch != -1
        || state.lastTimestampMs != timestampMs) {
      flags |= HAS_TRANSACTION;
      storeTransaction(row, state);
    }
    rows[at + ID] = state.producerId;
    rows[at + OFFSET] = state.lastOffsets[0];
    rows[at + TIMESTAMP] = timestampMs;
    rows[at + SEQUENCE] = pair(state.lastSequences[0], state.run);
    rows[at + STATUS] =
        pair(state.offsetDeltas[0], state.epoch << 16 | state.idleSweeps << 8 | flags);
  }

  /// @return whether the older batches fit the row
  private boolean storeOlder(int at, ProducerState state) {
    long deltas = 0;
    int sequence = state.lastSequences[0];
    for (int age = 1; age < state.count; age++) {
      sequence = (sequence - state.offsetDeltas[age - 1] - 1) & Integer.MAX_VALUE;
      long offsets = state.lastOffsets[0] - state.lastOffsets[age];
      long millis = state.timestamps[0] - state.timestamps[age];
      int delta = state.offsetDeltas[age];
      if (offsets != (int) offsets
          || millis != (int) millis
          || delta != (char) delta
          || state.lastSequences[age] != sequence) {
        return false;
      }
      rows[at + DISTANCES + age - 1] = pair((int) offsets, (int) millis);
      deltas |= (long) delta << Character.SIZE * (age - 1);
    }
    rows[at + DELTAS] = deltas;
    return true;
  }

  private void storeOverflow(int row, ProducerState state) {
    long[] words = withRow(overflow, row, OVERFLOW_WORDS);
    overflow = words;
    for (int age = 1, at = row * OVERFLOW_WORDS; age < state.count; age++, at += BATCH_WORDS) {
      words[at] = state.lastOffsets[age];
      words[at + 1] = state.timestamps[age];
      words[at + 2] = pair(state.lastSequences[age], state.offsetDeltas[age]);
    }
  }

  private void storeTransaction(int row, ProducerState state) {
    long[] words = withRow(transactions, row, TRANSACTION_WORDS);
    transactions = words;
    int at = row * TRANSACTION_WORDS;
    words[at] = state.currentTxnFirstOffset;
    words[at + 1] = state.lastMarkerOffset;
    words[at + 2] = state.lastTimestampMs;
    words[at + 3] = state.coordinatorEpoch;
  }

  /// The array, grown by a quarter if it ends before the row.
  private static long[] withRow(long @Nullable [] words, int row, int rowWords) {
    if (words != null && row * rowWords < words.length) {
      return words;
    }
    int length = Math.min(ROWS, row + 1 + row / 4) * rowWords;
    return words == null ? new long[length] : Arrays.copyOf(words, length);
  }

  private static long pair(int high, int low) {
    return (long) high << Integer.SIZE | Integer.toUnsignedLong(low);
  }

  private static int high(long word) {
    return (int) (word >> Integer.SIZE);
  }
}
