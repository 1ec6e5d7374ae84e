package io.millrace.server.api.data;

import io.millrace.coordination.shard.TransactionVerifier;
import io.millrace.log.format.BatchHeader;
import io.millrace.replication.partition.AppendResult;
import io.millrace.replication.partition.Partition;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.RecordBatch;

/// The partitions of one Produce request that are new to its transaction, and the coordinator's
/// errors for them (KIP-890). Belongs to the connection's loop.
final class ProduceTransaction {

  private static final short FIRST_WITH_ABORTABLE = 11;
  private static final short FIRST_THAT_ADDS = 12;

  private final String transactionalId;
  private final short version;
  private final Map<TopicPartition, Object> tokens = new LinkedHashMap<>();
  private final Map<TopicPartition, Errors> errors = new HashMap<>();
  private long producerId = -1;
  private short epoch;

  ProduceTransaction(String transactionalId, short version) {
    this.transactionalId = transactionalId;
    this.version = version;
  }

  /// Whether the broker adds the partitions to the transaction; otherwise the client has.
  boolean addsPartitions() {
    return version >= FIRST_THAT_ADDS;
  }

  boolean hasNewPartitions() {
    return !tokens.isEmpty();
  }

  /// Other faults of the batch are found when it is appended.
  void add(Partition partition, ByteBuffer bytes, int at, int length) {
    if (length < BatchHeader.SIZE
        || BatchHeader.magic(bytes, at) != RecordBatch.MAGIC_VALUE_V2
        || !BatchHeader.isTransactional(bytes, at)) {
      return;
    }
    if (producerId >= 0 && producerId != BatchHeader.producerId(bytes, at)) {
      errors.put(partition.topicPartition(), Errors.INVALID_PRODUCER_ID_MAPPING);
      return;
    }
    producerId = BatchHeader.producerId(bytes, at);
    epoch = BatchHeader.producerEpoch(bytes, at);
    int sequence = BatchHeader.baseSequence(bytes, at);
    Object token =
        partition
            .appends()
            .beginVerification(producerId, epoch, sequence, addsPartitions(), new Object())
            .token();
    if (token != null) {
      tokens.put(partition.topicPartition(), token);
    }
  }

  void verify(TransactionVerifier coordinators, Consumer<Map<TopicPartition, Errors>> then) {
    coordinators.verify(
        transactionalId, producerId, epoch, List.copyOf(tokens.keySet()), addsPartitions(), then);
  }

  void onVerified(Map<TopicPartition, Errors> response) {
    response.forEach(errors::putIfAbsent);
  }

  /// Tells the partition that it is verified, or refuses its batch with an error for this version.
  boolean admit(Partition partition, AppendResult result) {
    Errors error = errors.getOrDefault(partition.topicPartition(), Errors.NONE);
    if (error == Errors.NONE) {
      if (tokens.remove(partition.topicPartition()) instanceof Object token) {
        partition.appends().confirm(producerId, token);
      }
      return true;
    }
    switch (error) {
      case INVALID_TXN_STATE -> result.refuse(error, "Partition was not added to the transaction");
      case TRANSACTION_ABORTABLE ->
          result.refuse(
              version < FIRST_WITH_ABORTABLE ? Errors.INVALID_TXN_STATE : error,
              "Partition was not added to the transaction");
      case CONCURRENT_TRANSACTIONS -> {
        if (version < FIRST_THAT_ADDS) {
          later(error, result);
        } else {
          result.refuse(error, null);
        }
      }
      case NETWORK_EXCEPTION,
          COORDINATOR_LOAD_IN_PROGRESS,
          COORDINATOR_NOT_AVAILABLE,
          NOT_COORDINATOR,
          // Another partition of the request could not be added.
          OPERATION_NOT_ATTEMPTED ->
          later(error, result);
      default -> result.refuse(error, null);
    }
    return false;
  }

  /// The log rejects a transactional batch that lacks a verification. The coordinator has not
  /// rejected this one, so the partition has changed meanwhile: this broker has become its leader,
  /// or a truncation or a marker has discarded the verification. A retry is verified again.
  ///
  /// A partition that asks for an abort gets the error after which this client continues. Kafka
  /// Streams does not recover from TRANSACTION_ABORTABLE, nor librdkafka from
  /// INVALID_PRODUCER_EPOCH.
  void afterAppend(ByteBuffer bytes, int at, AppendResult result) {
    if (result.error() == Errors.TRANSACTION_ABORTABLE) {
      result.refuse(
          version < FIRST_WITH_ABORTABLE ? Errors.INVALID_TXN_STATE : Errors.INVALID_PRODUCER_EPOCH,
          result.message());
    } else if (result.error() == Errors.INVALID_TXN_STATE
        && BatchHeader.isTransactional(bytes, at)) {
      later(Errors.NOT_LEADER_OR_FOLLOWER, result);
    }
  }

  /// An error that every client repeats its request for, without asking for metadata first.
  private static void later(Errors error, AppendResult result) {
    result.refuse(
        Errors.NOT_ENOUGH_REPLICAS,
        "Unable to verify the partition has been added to the transaction. Underlying error: "
            + error);
  }
}
