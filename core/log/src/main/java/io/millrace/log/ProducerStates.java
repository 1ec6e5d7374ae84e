package io.millrace.log;

import io.millrace.log.producer.ActiveProducer;
import io.millrace.log.producer.ProducerState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What the log remembers of each producer: its epoch and last batches (to refuse gaps and to
/// recognise repetitions), and its open transaction. Used under the log's guard.
public final class ProducerStates implements ProducersView {

  private final StoredLog log;

  ProducerStates(StoredLog log) {
    this.log = log;
  }

  @Override
  public List<ActiveProducer> activeProducers() {
    return log.producers.active();
  }

  @Override
  public @Nullable ProducerState state(long producerId) {
    return log.producers.producer(producerId);
  }

  public int count() {
    return log.producers.size();
  }

  @Override
  public long firstUnstableOffset() {
    long first = log.producers.firstUnstableOffset();
    return first < 0 ? -1 : Math.max(first, log.offsets.start());
  }

  /// See [io.millrace.log.producer.ProducerTable#oldestTransactionMs].
  public long oldestTransactionMs() {
    return log.producers.oldestTransactionMs();
  }

  /// Transactions decided below the high watermark become stable.
  public void onHighWatermark(long highWatermark) {
    log.producers.onHighWatermark(highWatermark);
  }

  /// The newest epoch of a producer that is known here, -1 where it is not.
  public short epochOf(long producerId) {
    return log.producers.epochOf(producerId);
  }

  /// A producer's transaction is about to write here: whether its coordinator must be asked first
  /// (KIP-890). See [#confirm].
  ///
  /// @param firstSequence of its first batch, -1 where it has none
  /// @param bumps whether the producer's epoch goes up with each transaction
  /// @param token a new object that tells this verification from others
  /// @return what to confirm; null where nothing needs to be
  public @Nullable Object beginVerification(
      long producerId, short epoch, int firstSequence, boolean bumps, Object token) {
    return log.producers.beginVerification(
        producerId, epoch, firstSequence, bumps, token, log.nowMs());
  }

  /// The coordinator has confirmed that the partition takes part in the transaction.
  public void confirm(long producerId, Object token) {
    log.producers.confirm(producerId, token);
  }

  /// Forgets producers that were silent for `producer.id.expiration.ms`.
  public void removeExpired(long nowMs) {
    log.producers.removeExpired(nowMs, log.environment.producerExpirationMs());
    log.accountProducers();
  }

  /// See [io.millrace.log.producer.ProducerTable#sweep].
  public void sweep(boolean expire, long highWatermark) {
    log.producers.sweep(expire, highWatermark);
    log.accountProducers();
  }

  @Override
  public long transactionalEnd() {
    return log.producers.transactionalEnd();
  }

  /// See [io.millrace.log.producer.ProducerTable#holdFrom].
  public void holdFrom(long offset) {
    log.producers.holdFrom(offset);
  }
}
