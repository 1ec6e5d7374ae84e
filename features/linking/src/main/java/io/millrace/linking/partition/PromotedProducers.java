package io.millrace.linking.partition;

import io.millrace.log.LogRead;
import io.millrace.log.append.AppendOutcome;
import io.millrace.log.format.BatchHeader;
import io.millrace.log.producer.ActiveProducer;
import io.millrace.log.producer.ProducerCollision;
import io.millrace.replication.policy.GuardedReplica;
import io.millrace.runtime.FileSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/// Handles the producer state that a former mirror has inherited. Used by the leader under the
/// partition's guard, within a step.
///
/// State that must not apply to a producer is reset by an ABORT marker with the producer epoch -1.
/// Followers, recovery and other mirrors replay it like any marker, and consumers skip it.
record PromotedProducers(GuardedReplica replica, LinkLimits limits) {
  private static final int PRODUCER_EPOCH_POSITION = 51;

  /// Ends the transactions that were open when mirroring ended. No coordinator here knows them.
  void endMirroredTransactions() {
    long switchOffset = inheritedBelow();
    for (ActiveProducer producer : replica.log().producers().activeProducers()) {
      long start = producer.currentTxnStartOffset();
      if (ProducerCollision.hasMirroredTransaction(
          replica.log().producers().state(producer.producerId()),
          switchOffset,
          replica.log().logStartOffset())) {
        reset(
            producer.producerId(),
            limits.commits(replica, producer.producerId(), start)
                ? ControlRecordType.COMMIT
                : ControlRecordType.ABORT);
      }
    }
  }

  /// @return the error that refuses the transaction, or NONE
  Errors beforeTransaction(long producerId) {
    return ProducerCollision.ofTransaction(
                replica.log().producers().state(producerId), inheritedBelow())
            == ProducerCollision.NONE
        ? Errors.NONE
        : reset(producerId);
  }

  /// @return the error that refuses the batch, or NONE
  Errors beforeAppend(ByteBuffer bytes, int position, int length) {
    if (!hasProducerId(bytes, position, length)) {
      return Errors.NONE;
    }
    long producerId = BatchHeader.producerId(bytes, position);
    try {
      return switch (ProducerCollision.ofBatch(
          replica.log().producers().state(producerId),
          bytes,
          position,
          inheritedBelow(),
          this::header)) {
        case NONE -> Errors.NONE;
        case OTHER_PRODUCER -> reset(producerId);
        // A client retries its oldest unacknowledged batch first. Only then is the gap final.
        case GAP ->
            replica.isFirstRetry(bytes, position, length)
                ? reset(producerId)
                : Errors.NOT_LEADER_OR_FOLLOWER;
      };
    } catch (IOException e) {
      replica.failDisk(e);
      return Errors.KAFKA_STORAGE_ERROR;
    }
  }

  /// For the other topics of a linked cluster, to which a producer that has moved here may write
  /// too. After the error, a client starts a new epoch or reports the failure.
  Errors refuseFalseDuplicate(ByteBuffer bytes, int position, int length) {
    try {
      return hasProducerId(bytes, position, length)
              && ProducerCollision.isFalseDuplicate(
                  replica.log().producers().state(BatchHeader.producerId(bytes, position)),
                  bytes,
                  position,
                  this::header)
          ? Errors.OUT_OF_ORDER_SEQUENCE_NUMBER
          : Errors.NONE;
    } catch (IOException e) {
      replica.failDisk(e);
      return Errors.KAFKA_STORAGE_ERROR;
    }
  }

  private long inheritedBelow() {
    return new SwitchOffset(replica, limits).inheritedBelow();
  }

  private static boolean hasProducerId(ByteBuffer bytes, int position, int length) {
    return length >= BatchHeader.SIZE
        && BatchHeader.magic(bytes, position) == RecordBatch.MAGIC_VALUE_V2
        && BatchHeader.hasProducerId(bytes, position);
  }

  private @Nullable ByteBuffer header(long offset) throws IOException {
    if (replica.log().read(offset, 0, replica.log().logEndOffset(), true)
        instanceof LogRead.Data data) {
      FileSlice batch = data.slice();
      ByteBuffer header =
          new LogRead.Data(new FileSlice(batch.file(), batch.position(), BatchHeader.SIZE), false)
              .load();
      return BatchHeader.baseOffset(header, 0) == offset ? header : null;
    }
    return null;
  }

  private Errors reset(long producerId) {
    return reset(producerId, ControlRecordType.ABORT);
  }

  private Errors reset(long producerId, ControlRecordType type) {
    int leaderEpoch = replica.leaderEpoch();
    ByteBuffer marker =
        MemoryRecords.withEndTransactionMarker(
                replica.log().logEndOffset(),
                replica.log().nowMs(),
                leaderEpoch,
                producerId,
                (short) 0,
                new EndTransactionMarker(type, 0))
            .buffer();
    int size = marker.limit();
    // Kafka's builder refuses this epoch.
    marker.putShort(PRODUCER_EPOCH_POSITION, RecordBatch.NO_PRODUCER_EPOCH);
    BatchHeader.seal(marker, 0, size, new CRC32C());
    return replica.appendUnchanged(marker, 0, size) instanceof AppendOutcome.Appended
        ? Errors.NONE
        : Errors.KAFKA_STORAGE_ERROR;
  }
}
