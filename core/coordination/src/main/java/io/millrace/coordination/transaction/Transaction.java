package io.millrace.coordination.transaction;

import io.millrace.peer.WireTags;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.transaction.TransactionState;
import org.apache.kafka.coordinator.transaction.generated.TransactionLogKey;
import org.apache.kafka.coordinator.transaction.generated.TransactionLogValue;
import org.apache.kafka.coordinator.transaction.generated.TransactionLogValue.PartitionsSchema;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/// What a coordinator knows of one transactional id: its last record. Immutable.
///
/// ```
///  EMPTY, COMPLETE_* --a partition is added--> ONGOING
///  ONGOING --commit, abort, timeout, another producer--> PREPARE_*
///  PREPARE_* --all partitions have their marker--> COMPLETE_*
///  EMPTY, COMPLETE_* --a producer begins--> EMPTY
/// ```
///
/// Where epochs go up with each transaction ([TransactionVersion#supportsEpochBump]), PREPARE_* has
/// the epoch of the markers, which is the producer's next one.
final class Transaction {

  static final long NO_ID = -1;
  static final short NO_EPOCH = -1;

  /// One epoch is kept for fencing whoever has the last one that producers get.
  private static final short LAST_EPOCH_FOR_PRODUCERS = Short.MAX_VALUE - 1;

  /// A field of ours in the record, which Kafka passes over: the epoch before the producer's own
  /// last bump, so that a repeated InitProducerId is known again, also by another coordinator.
  private static final int LAST_EPOCH_TAG = WireTags.LAST_PRODUCER_EPOCH;

  /// Another field of ours, while the transaction is open or ending: see [#metadataOffset].
  private static final int METADATA_OFFSET_TAG = 10_001;

  private static final long MAX_START_AHEAD_MS = 3_600_000;

  /// The estimated heap of an id without its name, and of each partition in its transaction.
  static final int HEAP_BYTES = 300;

  static final int PARTITION_BYTES = 150;

  private final TransactionLogValue value;
  private final Set<TopicPartition> partitions;

  /// @param value must not change any more
  Transaction(TransactionLogValue value) {
    this.value = value;
    if (value.transactionPartitions() == null || value.transactionPartitions().isEmpty()) {
      partitions = Set.of();
    } else {
      partitions = new LinkedHashSet<>();
      for (PartitionsSchema topic : value.transactionPartitions()) {
        topic
            .partitionIds()
            .forEach(index -> partitions.add(new TopicPartition(topic.topic(), index)));
      }
    }
  }

  /// Of an id that nobody has used.
  static Transaction first(long producerId, int timeoutMs, long nowMs) {
    return new Transaction(
        new TransactionLogValue()
            .setProducerId(producerId)
            .setPreviousProducerId(NO_ID)
            .setNextProducerId(NO_ID)
            .setProducerEpoch((short) 0)
            .setTransactionTimeoutMs(timeoutMs)
            .setTransactionStatus(TransactionState.EMPTY.id())
            .setTransactionPartitions(null)
            .setTransactionStartTimestampMs(-1)
            .setTransactionLastUpdateTimestampMs(nowMs));
  }

  /// Before KIP-890, a producer's transactions share an epoch, so only their times tell them apart.
  boolean isSameDecision(Transaction other) {
    return state() == other.state()
        && producerId() == other.producerId()
        && epoch() == other.epoch()
        && startMs() == other.startMs()
        && updatedMs() == other.updatedMs();
  }

  long heapBytes() {
    return HEAP_BYTES + (long) PARTITION_BYTES * partitions.size();
  }

  TransactionState state() {
    return TransactionState.fromId(value.transactionStatus());
  }

  long producerId() {
    return value.producerId();
  }

  long previousProducerId() {
    return value.previousProducerId();
  }

  short epoch() {
    return value.producerEpoch();
  }

  /// The epoch that the producer had when it asked for its present one, −1 where it began anew.
  short lastEpoch() {
    for (RawTaggedField field : value.unknownTaggedFields()) {
      if (field.tag() == LAST_EPOCH_TAG && field.size() == Short.BYTES) {
        return ByteBuffer.wrap(field.data()).getShort();
      }
    }
    return NO_EPOCH;
  }

  /// The offset of the coordinator's metadata when the transaction began; −1 if it is not stored.
  long metadataOffset() {
    for (RawTaggedField field : value.unknownTaggedFields()) {
      if (field.tag() == METADATA_OFFSET_TAG && field.size() == Long.BYTES) {
        return ByteBuffer.wrap(field.data()).getLong();
      }
    }
    return -1;
  }

  int timeoutMs() {
    return value.transactionTimeoutMs();
  }

  /// −1 while there is none.
  long startMs() {
    return value.transactionStartTimestampMs();
  }

  /// A start far in the future comes from a wrong clock, and would block readers until then.
  boolean isTimedOut(long nowMs) {
    return startMs() + timeoutMs() < nowMs || startMs() - nowMs > MAX_START_AHEAD_MS;
  }

  /// Whether an EndTxn with this identity repeats the one that ended the transaction.
  boolean isRepetition(long producerId, short epoch) {
    return producerId() == producerId
        ? epoch() == epoch + 1
        : previousProducerId() == producerId && epoch() == 0 && isExhausted(epoch);
  }

  long updatedMs() {
    return value.transactionLastUpdateTimestampMs();
  }

  /// Those that take part; in PREPARE_* all that did.
  Set<TopicPartition> partitions() {
    return partitions;
  }

  /// `transaction.version` as the client speaks it.
  short version() {
    return value.clientTransactionVersion();
  }

  /// Whether it is decided, and partitions may not know it yet.
  boolean isEnding() {
    return state() == TransactionState.PREPARE_COMMIT || state() == TransactionState.PREPARE_ABORT;
  }

  boolean isCommitted() {
    return state() == TransactionState.PREPARE_COMMIT
        || state() == TransactionState.COMPLETE_COMMIT;
  }

  /// Whether producers get no further epoch with this producer id.
  boolean isExhausted() {
    return isExhausted(epoch());
  }

  static boolean isExhausted(short epoch) {
    return epoch >= LAST_EPOCH_FOR_PRODUCERS;
  }

  // ---- what comes next ----

  private TransactionLogValue next(TransactionState state, long nowMs, short lastEpoch) {
    TransactionLogValue next =
        value
            .duplicate()
            .setPreviousProducerId(producerId())
            .setTransactionStatus(state.id())
            .setTransactionLastUpdateTimestampMs(Math.max(nowMs, updatedMs()));
    if (lastEpoch != NO_EPOCH) {
      next.unknownTaggedFields()
          .add(
              new RawTaggedField(
                  LAST_EPOCH_TAG, ByteBuffer.allocate(Short.BYTES).putShort(lastEpoch).array()));
    }
    return next;
  }

  private static Transaction unfinished(TransactionLogValue next, long metadataOffset) {
    if (metadataOffset >= 0) {
      next.unknownTaggedFields()
          .add(
              new RawTaggedField(
                  METADATA_OFFSET_TAG,
                  ByteBuffer.allocate(Long.BYTES).putLong(metadataOffset).array()));
    }
    return new Transaction(next);
  }

  /// A producer begins, or goes on after an error.
  ///
  /// @param producerId another one where the epochs of this one are used up
  /// @param lastEpoch that it had, −1 where it is a new one
  Transaction begun(long producerId, short epoch, short lastEpoch, int timeoutMs, long nowMs) {
    return new Transaction(
        next(TransactionState.EMPTY, nowMs, lastEpoch)
            .setProducerId(producerId)
            .setNextProducerId(NO_ID)
            .setProducerEpoch(epoch)
            .setTransactionTimeoutMs(timeoutMs)
            .setTransactionPartitions(null)
            .setTransactionStartTimestampMs(-1));
  }

  Transaction with(
      Collection<TopicPartition> more, short version, long nowMs, long metadataOffset) {
    TreeMap<String, PartitionsSchema> topics = new TreeMap<>();
    Set<TopicPartition> all = new LinkedHashSet<>(partitions);
    all.addAll(more);
    for (TopicPartition partition : all) {
      topics
          .computeIfAbsent(
              partition.topic(),
              name -> new PartitionsSchema().setTopic(name).setPartitionIds(new ArrayList<>()))
          .partitionIds()
          .add(partition.partition());
    }
    return unfinished(
        next(TransactionState.ONGOING, nowMs, lastEpoch())
            .setTransactionPartitions(List.copyOf(topics.values()))
            .setTransactionStartTimestampMs(state() == TransactionState.ONGOING ? startMs() : nowMs)
            .setClientTransactionVersion(version),
        state() == TransactionState.ONGOING ? metadataOffset() : metadataOffset);
  }

  /// It is decided.
  ///
  /// @param epoch of the markers
  /// @param lastEpoch that the producer had
  /// @param nextProducerId where the epochs of this one are used up, else −1
  Transaction ending(
      boolean commit,
      short epoch,
      short lastEpoch,
      long nextProducerId,
      short version,
      long nowMs) {
    return unfinished(
        next(
                commit ? TransactionState.PREPARE_COMMIT : TransactionState.PREPARE_ABORT,
                nowMs,
                lastEpoch)
            .setProducerEpoch(epoch)
            .setNextProducerId(nextProducerId)
            .setTransactionStartTimestampMs(startMs() < 0 ? nowMs : startMs())
            .setClientTransactionVersion(version),
        metadataOffset());
  }

  /// All partitions know how it ended.
  Transaction complete(long nowMs) {
    TransactionLogValue next =
        next(
            isCommitted() ? TransactionState.COMPLETE_COMMIT : TransactionState.COMPLETE_ABORT,
            nowMs,
            lastEpoch());
    if (value.nextProducerId() != NO_ID) {
      next.setProducerId(value.nextProducerId()).setProducerEpoch((short) 0);
    }
    return new Transaction(next.setNextProducerId(NO_ID).setTransactionPartitions(List.of()));
  }

  // ---- in the log ----

  /// @param valueVersion that the cluster's `transaction.version` stands for
  CoordinatorRecord record(String transactionalId, short valueVersion) {
    TransactionLogValue stored = value;
    if (valueVersion == 0) {
      // It has no tagged fields.
      stored = value.duplicate().setPreviousProducerId(NO_ID).setNextProducerId(NO_ID);
    }
    return CoordinatorRecord.record(
        key(transactionalId), new ApiMessageAndVersion(stored, valueVersion));
  }

  static CoordinatorRecord tombstone(String transactionalId) {
    return CoordinatorRecord.tombstone(key(transactionalId));
  }

  private static TransactionLogKey key(String transactionalId) {
    return new TransactionLogKey().setTransactionalId(transactionalId);
  }

  @Override
  public String toString() {
    return state().stateName() + " of producer " + producerId() + " epoch " + epoch() + partitions;
  }
}
