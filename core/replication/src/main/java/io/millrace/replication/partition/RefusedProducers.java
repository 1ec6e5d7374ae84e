package io.millrace.replication.partition;

import io.millrace.log.format.BatchHeader;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/// Idempotent producers with a batch that was refused and will come again.
///
/// They have more batches on the way, which may arrive when the reason is gone, and must not
/// overtake the refused one: a producer that the log does not know would begin in the middle, and
/// any other would be told OUT_OF_ORDER_SEQUENCE_NUMBER, at which librdkafka before 2.3 gives up
/// for good. Kafka lets both happen.
///
/// Of one leader epoch, under the partition's guard.
final class RefusedProducers {

  /// How long the others wait for the refused batch: several times the longest back-off of clients.
  static final long PATIENCE_NANOS = 5_000_000_000L;

  private static final int MOST_PRODUCERS = 10_000;

  private record Batch(short epoch, int sequence, long refusedNanos) {

    boolean isBefore(int other) {
      int distance = (other - sequence) & Integer.MAX_VALUE;
      return distance > 0 && distance < 1 << 30;
    }
  }

  private @Nullable Map<Long, Batch> earliest;

  boolean isEmpty() {
    return earliest == null;
  }

  /// A batch is refused.
  void add(ByteBuffer bytes, int at, int length, long nowNanos) {
    if (!isIdempotent(bytes, at, length)) {
      return;
    }
    Map<Long, Batch> known = earliest;
    if (known == null || known.size() >= MOST_PRODUCERS) {
      known = new LinkedHashMap<>();
      earliest = known;
    }
    Batch refused = batch(bytes, at, nowNanos);
    Batch before = known.get(BatchHeader.producerId(bytes, at));
    if (before == null
        || before.epoch != refused.epoch
        || !before.isBefore(refused.sequence)
        || isOver(before, nowNanos)) {
      known.put(BatchHeader.producerId(bytes, at), refused);
    }
  }

  /// Whether a batch has to wait for one that was refused.
  boolean isAheadOf(ByteBuffer bytes, int at, int length, long nowNanos) {
    Map<Long, Batch> known = earliest;
    if (known == null || !isIdempotent(bytes, at, length)) {
      return false;
    }
    long producer = BatchHeader.producerId(bytes, at);
    Batch refused = known.get(producer);
    if (refused == null) {
      return false;
    }
    Batch next = batch(bytes, at, nowNanos);
    if (refused.epoch == next.epoch
        && refused.sequence != next.sequence
        && !isOver(refused, nowNanos)) {
      return refused.isBefore(next.sequence);
    }
    forget(producer);
    return false;
  }

  /// Whether a batch is its producer's earliest refused one, which comes again. Any other batch
  /// counts as refused now.
  boolean repeats(ByteBuffer bytes, int at, int length, long nowNanos) {
    Map<Long, Batch> known = earliest;
    long producer = BatchHeader.producerId(bytes, at);
    Batch refused = known == null ? null : known.get(producer);
    Batch next = batch(bytes, at, nowNanos);
    if (refused != null && refused.epoch == next.epoch && refused.sequence == next.sequence) {
      forget(producer);
      return true;
    }
    add(bytes, at, length, nowNanos);
    return false;
  }

  private void forget(long producer) {
    Map<Long, Batch> known = earliest;
    if (known != null && known.remove(producer) != null && known.isEmpty()) {
      earliest = null;
    }
  }

  private static boolean isOver(Batch refused, long nowNanos) {
    return nowNanos - refused.refusedNanos > PATIENCE_NANOS;
  }

  private static Batch batch(ByteBuffer bytes, int at, long nowNanos) {
    return new Batch(
        BatchHeader.producerEpoch(bytes, at), BatchHeader.baseSequence(bytes, at), nowNanos);
  }

  /// What a client sent was not looked at yet.
  static boolean isIdempotent(ByteBuffer bytes, int at, int length) {
    return length >= BatchHeader.SIZE
        && BatchHeader.magic(bytes, at) >= RecordBatch.MAGIC_VALUE_V2
        && BatchHeader.producerId(bytes, at) >= 0;
  }
}
