package io.millrace.log.producer;

import io.millrace.log.append.AppendOrigin;
import io.millrace.log.budget.ProducerBudget;
import io.millrace.log.format.BatchHeader;
import io.millrace.log.segment.AbortedTransaction;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// All producers of a log, and the transactions that are open or decided but not yet replicated.
///
/// A batch is first judged ([#check], changes nothing), then written to the log, then noted
/// ([#replay]). Recovery and followers only replay: one path for all.
public final class ProducerTable {

  private static final short NO_EPOCH = -1;

  /// A transaction whose marker lies at or above the high watermark.
  private record Decided(long firstOffset, long markerOffset) {}

  private ProducerRows producers = new ProducerRows();

  /// Open transactions: first offset to producer id.
  private final TreeMap<Long, Long> ongoing = new TreeMap<>();

  /// Decided ones by first offset.
  private final TreeMap<Long, Decided> unreplicated = new TreeMap<>();

  private final Verifications verifications = new Verifications();

  private final ControlRecord control = new ControlRecord();
  private long endOffset;
  private long transactionalEnd;
  private long heldFrom = Long.MAX_VALUE;

  private Errors refusal = Errors.NONE;
  private String refusalText = "";
  private long duplicateFirstOffset;
  private long duplicateLastOffset;
  private long duplicateTimestamp;

  /// What [#check] found.
  public enum Verdict {
    ACCEPT,
    /// See [#duplicateFirstOffset] and the like.
    DUPLICATE,
    /// See [#refusal] and [#refusalText].
    REFUSE
  }

  /// Everything below is reflected here.
  public long endOffset() {
    return endOffset;
  }

  /// The state was taken over elsewhere, or nothing below concerns producers.
  public void endOffset(long offset) {
    if (offset > endOffset) {
      transactionalEnd = offset;
    }
    endOffset = offset;
  }

  public int size() {
    return producers.size();
  }

  /// The heap that the producers take, for the [ProducerBudget].
  public long bytes() {
    return producers.bytes();
  }

  /// A view that is valid until the next call on this table.
  public @Nullable ProducerState producer(long producerId) {
    return producers.get(producerId);
  }

  /// Judges the batch at `at`, with its offsets set, before it is written.
  public Verdict check(ByteBuffer bytes, int at, int size, AppendOrigin origin) {
    if (origin == AppendOrigin.REPLICATION
        || origin == AppendOrigin.RAFT_LEADER
        || !BatchHeader.hasProducerId(bytes, at)) {
      return Verdict.ACCEPT;
    }
    long producerId = BatchHeader.producerId(bytes, at);
    short epoch = BatchHeader.producerEpoch(bytes, at);
    ProducerState state = producers.get(producerId);
    if (BatchHeader.isControl(bytes, at)) {
      return checkMarker(bytes, at, size, state, producerId, epoch, origin);
    }
    int firstSequence = BatchHeader.baseSequence(bytes, at);
    if (origin.isClient() && state != null) {
      if (state.idleSweeps > 0) {
        state.idleSweeps = 0;
        producers.put(state);
      }
      int lastSequence = BatchHeader.lastSequence(bytes, at);
      int duplicate = state.duplicateOf(epoch, firstSequence, lastSequence);
      if (duplicate >= 0) {
        duplicateFirstOffset = state.firstOffsetOf(duplicate);
        duplicateLastOffset = state.lastOffsetOf(duplicate);
        duplicateTimestamp = state.timestampOf(duplicate);
        return Verdict.DUPLICATE;
      }
      if (state.isBehind(epoch, firstSequence, lastSequence)) {
        duplicateFirstOffset = -1;
        duplicateLastOffset = state.oldestOffset() - 1;
        duplicateTimestamp = -1;
        return Verdict.DUPLICATE;
      }
    }
    if (state != null && epoch < state.epoch) {
      return refuseEpoch(producerId, epoch, state.epoch);
    }
    boolean open = state != null && state.currentTxnFirstOffset >= 0 && epoch == state.epoch;
    boolean transactional = BatchHeader.isTransactional(bytes, at);
    if (transactional && !open && !verifications.isConfirmed(producerId, epoch)) {
      return refuse(Errors.INVALID_TXN_STATE, "Record was not part of an ongoing transaction");
    }
    if (origin.isClient()
        && !(sequenceFits(state, epoch, firstSequence)
            && verifications.mayBegin(producerId, epoch, firstSequence, state))) {
      return refuse(
          Errors.OUT_OF_ORDER_SEQUENCE_NUMBER,
          "Out of order sequence number for producer "
              + producerId
              + ": "
              + firstSequence
              + " (incoming seq. number), "
              + (state == null ? -1 : state.lastSequence())
              + " (current end sequence number)");
    }
    if (!transactional && state != null && state.currentTxnFirstOffset >= 0) {
      return refuse(
          Errors.INVALID_TXN_STATE, "Expected transactional write from producer " + producerId);
    }
    return Verdict.ACCEPT;
  }

  /// A producer that nothing is known of may begin anywhere (its records may have been deleted); a
  /// new epoch begins with 0.
  private static boolean sequenceFits(
      @Nullable ProducerState state, short epoch, int firstSequence) {
    if (state == null || state.epoch == NO_EPOCH) {
      return true;
    }
    return epoch != state.epoch ? firstSequence == 0 : state.continuesWith(firstSequence);
  }

  private Verdict checkMarker(
      ByteBuffer bytes,
      int at,
      int size,
      @Nullable ProducerState state,
      long producerId,
      short epoch,
      AppendOrigin origin) {
    control.read(bytes, at, size);
    bytes.clear();
    if (control.type == ControlRecord.NONE) {
      return refuse(Errors.INVALID_RECORD, "Control batch without a transaction marker");
    }
    if (state != null
        && (epoch < state.epoch
            || (origin == AppendOrigin.LATEST_MARKER && isLate(state, epoch)))) {
      return refuseEpoch(producerId, epoch, state.epoch);
    }
    if (state != null && control.coordinatorEpoch < state.coordinatorEpoch) {
      return refuse(
          Errors.TRANSACTION_COORDINATOR_FENCED,
          "Invalid coordinator epoch for producerId "
              + producerId
              + ": "
              + control.coordinatorEpoch
              + " (zombie), "
              + state.coordinatorEpoch
              + " (current)");
    }
    return Verdict.ACCEPT;
  }

  /// Whether a marker whose epoch went up with its transaction's end belongs to one before that
  /// which is open. A repetition finds nothing open, and does no harm.
  private static boolean isLate(ProducerState state, short epoch) {
    return epoch == state.epoch && state.currentTxnFirstOffset >= 0 && epoch != Short.MAX_VALUE;
  }

  private Verdict refuseEpoch(long producerId, short epoch, short current) {
    return refuse(
        Errors.INVALID_PRODUCER_EPOCH,
        "Epoch of producer "
            + producerId
            + " is "
            + epoch
            + ", which is smaller than the last seen epoch "
            + current);
  }

  private Verdict refuse(Errors error, String text) {
    refusal = error;
    refusalText = text;
    return Verdict.REFUSE;
  }

  public Errors refusal() {
    return refusal;
  }

  public String refusalText() {
    return refusalText;
  }

  /// -1 where the batch is older than those remembered.
  public long duplicateFirstOffset() {
    return duplicateFirstOffset;
  }

  /// Of the batch; of those remembered no more, an offset that it does not lie behind.
  public long duplicateLastOffset() {
    return duplicateLastOffset;
  }

  public long duplicateTimestamp() {
    return duplicateTimestamp;
  }

  /// Whether the batch at `at` says nothing new but where its producer goes on: it has none, or is
  /// the one that its producer was to send next.
  public boolean expects(ByteBuffer bytes, int at) {
    if (BatchHeader.magic(bytes, at) < 2 || !BatchHeader.hasProducerId(bytes, at)) {
      return true;
    }
    ProducerState state = producers.get(BatchHeader.producerId(bytes, at));
    return state != null
        && !BatchHeader.isControl(bytes, at)
        && state.epoch() == BatchHeader.producerEpoch(bytes, at)
        && state.continuesWith(BatchHeader.baseSequence(bytes, at));
  }

  /// Notes the batch at `at`, which is in the log. A batch that ends below [#endOffset] is already
  /// reflected and passed over.
  ///
  /// @param size bytes of the batch that are there; only control batches are read past the header
  /// @return the transaction that this batch aborts, null when it aborts none
  public @Nullable AbortedTransaction replay(ByteBuffer bytes, int at, int size) {
    long lastOffset = BatchHeader.lastOffset(bytes, at);
    if (lastOffset < endOffset) {
      return null;
    }
    AbortedTransaction aborted = null;
    long producerId = BatchHeader.magic(bytes, at) >= 2 ? BatchHeader.producerId(bytes, at) : -1;
    if (producerId >= 0) {
      boolean transactional = BatchHeader.isTransactional(bytes, at);
      boolean marker = BatchHeader.isControl(bytes, at);
      if (transactional) {
        transactionalEnd = lastOffset + 1;
        verifications.onBatch(producerId, BatchHeader.producerEpoch(bytes, at), marker);
      }
      if (marker) {
        aborted = replayMarker(bytes, at, size);
      } else {
        replayData(bytes, at, producerId, transactional);
      }
    }
    endOffset = lastOffset + 1;
    return aborted;
  }

  private void replayData(ByteBuffer bytes, int at, long producerId, boolean transactional) {
    short epoch = BatchHeader.producerEpoch(bytes, at);
    ProducerState state = producers.getOrEmpty(producerId, epoch);
    int delta = BatchHeader.lastOffsetDelta(bytes, at);
    long firstOffset = BatchHeader.baseOffset(bytes, at);
    state.addBatch(
        epoch,
        BatchHeader.lastSequence(bytes, at),
        firstOffset + delta,
        delta,
        BatchHeader.maxTimestamp(bytes, at));
    if (transactional && state.currentTxnFirstOffset < 0) {
      state.currentTxnFirstOffset = firstOffset;
      ongoing.put(firstOffset, producerId);
    }
    producers.put(state);
  }

  private @Nullable AbortedTransaction replayMarker(ByteBuffer bytes, int at, int size) {
    control.read(bytes, at, size);
    bytes.clear();
    if (control.type == ControlRecord.NONE) {
      return null;
    }
    long producerId = BatchHeader.producerId(bytes, at);
    short epoch = BatchHeader.producerEpoch(bytes, at);
    long timestamp = BatchHeader.maxTimestamp(bytes, at);
    ProducerState state = producers.getOrEmpty(producerId, epoch);
    state.toEpoch(epoch);
    state.coordinatorEpoch = control.coordinatorEpoch;
    state.lastTimestampMs = timestamp;
    state.lastMarkerOffset = BatchHeader.baseOffset(bytes, at);
    long firstOffset = state.currentTxnFirstOffset;
    state.currentTxnFirstOffset = -1;
    producers.put(state);
    if (firstOffset < 0) {
      return null;
    }
    ongoing.remove(firstOffset);
    long marker = BatchHeader.baseOffset(bytes, at);
    unreplicated.put(firstOffset, new Decided(firstOffset, marker));
    if (control.type == ControlRecord.COMMIT) {
      return null;
    }
    long lastStable = ongoing.isEmpty() ? marker + 1 : ongoing.firstKey();
    return new AbortedTransaction(producerId, firstOffset, marker, lastStable);
  }

  /// Begins to verify the log's partition in a producer's transaction, before its first batch here:
  /// the transaction's coordinator is to be asked, and what it says given to [#confirm].
  ///
  /// @param firstSequence of that batch, -1 where it has none
  /// @param bumps whether the producer's epoch goes up with each transaction (KIP-890)
  /// @param token that tells this verification from others
  /// @return the token of the verification that is under way, this one or an earlier one's; null
  ///   where the partition takes part already
  public @Nullable Object beginVerification(
      long producerId, short epoch, int firstSequence, boolean bumps, Object token, long nowMs) {
    ProducerState state = producers.get(producerId);
    if (state != null && state.currentTxnFirstOffset >= 0 && epoch == state.epoch) {
      return null;
    }
    return verifications.begin(producerId, epoch, firstSequence, bumps, token, nowMs);
  }

  /// The coordinator knows that the partition takes part. Without effect where a marker has come
  /// since that verification began.
  public void confirm(long producerId, Object token) {
    verifications.confirm(producerId, token);
  }

  /// The newest epoch of a producer that is known here, -1 where it is not.
  public short epochOf(long producerId) {
    ProducerState state = producers.get(producerId);
    return state == null ? NO_EPOCH : state.epoch;
  }

  /// Where the earliest open transaction begins; -1 when there is none.
  public long firstOpenOffset() {
    return ongoing.isEmpty() ? -1 : ongoing.firstKey();
  }

  /// The timestamp of the last batch of the earliest open transaction; -1 when there is none.
  public long oldestTransactionMs() {
    ProducerState state = ongoing.isEmpty() ? null : producer(ongoing.firstEntry().getValue());
    return state == null ? -1 : state.lastTimestampMs;
  }

  /// First offset that read_committed may not pass: of the earliest transaction that is open, or
  /// decided at or above the high watermark; -1 when there is none.
  public long firstUnstableOffset() {
    long open = ongoing.isEmpty() ? Long.MAX_VALUE : ongoing.firstKey();
    long decided = unreplicated.isEmpty() ? Long.MAX_VALUE : unreplicated.firstKey();
    long held = transactionalEnd > heldFrom ? heldFrom : Long.MAX_VALUE;
    long first = Math.min(Math.min(open, decided), held);
    return first == Long.MAX_VALUE ? -1 : first;
  }

  /// No transactional batch lies at or above this offset. After a restart it may be too high.
  public long transactionalEnd() {
    return transactionalEnd;
  }

  /// Makes this offset unstable while transactional batches follow it, because a failover may undo
  /// them.
  public void holdFrom(long offset) {
    heldFrom = offset;
  }

  /// Transactions decided below the offset are stable.
  public void onHighWatermark(long highWatermark) {
    if (!unreplicated.isEmpty()) {
      unreplicated.values().removeIf(decided -> decided.markerOffset < highWatermark);
    }
  }

  public void onLogStartOffset(long logStartOffset) {
    onHighWatermark(logStartOffset);
    endOffset = Math.max(endOffset, logStartOffset);
  }

  /// Forgets producers without an open transaction that were silent too long.
  public void removeExpired(long nowMs, long expirationMs) {
    producers.removeIf(
        p -> p.currentTxnFirstOffset < 0 && nowMs - p.lastTimestampMs >= expirationMs);
    verifications.removeOld(nowMs, expirationMs);
  }

  /// Counts one sweep of the producer budget.
  ///
  /// @param expire whether to drop producers that are idle and have only committed writes
  public void sweep(boolean expire, long highWatermark) {
    producers.removeIf(state -> {
      if (state.currentTxnFirstOffset >= 0 || state.lastWriteOffset() >= highWatermark) {
        state.idleSweeps = 0;
      } else if (state.idleSweeps < ProducerBudget.IDLE_SWEEPS) {
        state.idleSweeps++;
      } else {
        return expire;
      }
      return false;
    });
  }

  /// Whether the batch at `at` would add an entry.
  public boolean isNewProducer(ByteBuffer bytes, int at) {
    return BatchHeader.hasProducerId(bytes, at)
        && producers.get(BatchHeader.producerId(bytes, at)) == null;
  }

  public List<ActiveProducer> active() {
    List<ActiveProducer> all = new ArrayList<>(producers.size());
    producers.forEach(p ->
        all.add(
            new ActiveProducer(
                p.producerId,
                p.epoch,
                p.lastSequence(),
                p.lastTimestampMs,
                p.coordinatorEpoch,
                p.currentTxnFirstOffset)));
    return all;
  }

  /// Forgets everything; the state is then that of an empty log that begins at `offset`.
  public void reset(long offset) {
    producers = new ProducerRows();
    verifications.clear();
    ongoing.clear();
    unreplicated.clear();
    transactionalEnd = offset;
    endOffset = offset;
  }

  /// Becomes what `other` is, which was made from the same log and is not used any more.
  public void takeOver(ProducerTable other) {
    reset(other.endOffset);
    producers = other.producers;
    ongoing.putAll(other.ongoing);
    unreplicated.putAll(other.unreplicated);
  }

  /// Content of a snapshot file for [#endOffset].
  public byte[] snapshot() {
    return ProducerSnapshot.write(producers);
  }

  /// A copy of the producers, from which another thread can encode the [#snapshot].
  ProducerRows frozen() {
    return producers.frozen();
  }

  /// Starts from a snapshot taken at `offset`.
  ///
  /// @return false when the content is damaged; nothing has changed then
  public boolean restore(byte[] content, long offset, long nowMs, long expirationMs) {
    List<ProducerState> read = ProducerSnapshot.read(content);
    if (read == null) {
      return false;
    }
    reset(offset);
    for (ProducerState producer : read) {
      producers.put(producer);
      if (producer.currentTxnFirstOffset >= 0) {
        ongoing.put(producer.currentTxnFirstOffset, producer.producerId);
      }
    }
    removeExpired(nowMs, expirationMs);
    return true;
  }
}
