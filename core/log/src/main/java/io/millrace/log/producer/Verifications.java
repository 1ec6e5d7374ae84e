package io.millrace.log.producer;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Transactions that are about to write here for the first time. Nobody would ever end one that its
/// coordinator does not know to have this partition, and readers of committed records would stop
/// before it for good. So no first batch is taken before the coordinator has confirmed it
/// (KIP-890).
///
/// What is confirmed holds until the transaction's marker comes: a batch that was under way then is
/// refused, not taken for the producer's next transaction. Nothing of this is stored; a new leader
/// asks again.
final class Verifications {

  private static final class Verification {
    final Object token;
    final boolean bumps;
    final long sinceMs;
    short epoch;
    int lowestSequence;
    boolean confirmed;

    Verification(Object token, boolean bumps, long sinceMs, short epoch, int lowestSequence) {
      this.token = token;
      this.bumps = bumps;
      this.sinceMs = sinceMs;
      this.epoch = epoch;
      this.lowestSequence = lowestSequence;
    }
  }

  private final Map<Long, Verification> byProducer = new LinkedHashMap<>();

  /// @return the token of the verification that is under way; null where it is confirmed
  @Nullable Object begin(
      long producerId, short epoch, int firstSequence, boolean bumps, Object token, long nowMs) {
    Verification known = byProducer.get(producerId);
    if (known == null || epoch > known.epoch) {
      known = new Verification(token, bumps, nowMs, epoch, firstSequence);
      byProducer.put(producerId, known);
    } else if (epoch == known.epoch) {
      known.lowestSequence = Math.min(known.lowestSequence, firstSequence);
    }
    return known.confirmed && epoch == known.epoch ? null : known.token;
  }

  void confirm(long producerId, Object token) {
    Verification known = byProducer.get(producerId);
    if (known != null && known.token.equals(token)) {
      known.confirmed = true;
    }
  }

  boolean isConfirmed(long producerId, short epoch) {
    Verification known = byProducer.get(producerId);
    return known != null && known.confirmed && known.epoch == epoch;
  }

  /// Whether a batch may be the first one where the producer's sequence does not tell: none before
  /// it waits to be sent again, and where each transaction has an epoch of its own its sequence
  /// begins with 0. (What was verified for the repetition of a stored batch, which came late, says
  /// nothing of a producer that is known.)
  boolean mayBegin(long producerId, short epoch, int firstSequence, @Nullable ProducerState state) {
    Verification known = byProducer.isEmpty() ? null : byProducer.get(producerId);
    return known == null
        || known.epoch != epoch
        || (state != null && !state.isEmpty())
        || (firstSequence <= known.lowestSequence && (firstSequence == 0 || !known.bumps));
  }

  /// A batch of a transaction is in the log, or its marker. The marker of a transaction whose epoch
  /// went up with it does not end the next one's verification, which has that epoch.
  void onBatch(long producerId, short epoch, boolean marker) {
    if (byProducer.isEmpty()) {
      return;
    }
    Verification known = byProducer.get(producerId);
    if (known != null && !(marker && known.bumps && known.epoch == epoch)) {
      byProducer.remove(producerId);
    }
  }

  void removeOld(long nowMs, long expirationMs) {
    byProducer.values().removeIf(known -> nowMs - known.sinceMs >= expirationMs);
  }

  void clear() {
    byProducer.clear();
  }
}
