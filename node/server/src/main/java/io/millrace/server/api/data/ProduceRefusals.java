package io.millrace.server.api.data;

import io.millrace.log.format.BatchHeader;
import io.millrace.replication.partition.AppendResult;
import io.millrace.replication.partition.Partition;
import java.nio.ByteBuffer;
import java.util.IdentityHashMap;
import java.util.Map;
import org.apache.kafka.common.protocol.Errors;

/// What transactions' coordinators have against partitions of one produce request, in words that
/// its client retries by. Immutable once it is used.
final class ProduceRefusals {

  /// The request names no transactional id.
  static final ProduceRefusals NONE = new ProduceRefusals((short) 0);

  /// The client may not write in the transaction at all.
  static final ProduceRefusals UNAUTHORIZED =
      new ProduceRefusals((short) 0, Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);

  private static final short FIRST_WITH_ABORTABLE = 11;

  private final short version;
  private final Errors ofAll;
  private final Map<Partition, Errors> errors = new IdentityHashMap<>();

  ProduceRefusals(short version) {
    this(version, Errors.NONE);
  }

  private ProduceRefusals(short version, Errors ofAll) {
    this.version = version;
    this.ofAll = ofAll;
  }

  /// What stands against every partition, or NONE.
  Errors ofAll() {
    return ofAll;
  }

  /// Whether the batch at `at` may be written as far as its transaction goes. Only a transactional
  /// id gives the right to write in one.
  boolean allow(ByteBuffer bytes, int at) {
    return this != NONE || !BatchHeader.isTransactional(bytes, at);
  }

  void add(Partition partition, Errors error) {
    errors.put(partition, error);
  }

  /// The log rejects a transactional batch that lacks a verification. The coordinator has not
  /// rejected this one, so the partition has changed meanwhile: this broker has become its leader,
  /// or a truncation or a marker has discarded the verification. A retry is verified again.
  static void afterAppend(ByteBuffer bytes, int at, AppendResult result) {
    if (result.error() == Errors.INVALID_TXN_STATE && BatchHeader.isTransactional(bytes, at)) {
      later(Errors.NOT_LEADER_OR_FOLLOWER, result);
    }
  }

  /// Refuses the partition's batch, if there is something against it.
  boolean apply(Partition partition, AppendResult result) {
    Errors error = errors.isEmpty() ? null : errors.get(partition);
    if (error == null) {
      return false;
    }
    switch (error) {
      case INVALID_TXN_STATE -> result.refuse(error, "Partition was not added to the transaction");
      case TRANSACTION_ABORTABLE ->
          result.refuse(
              version < FIRST_WITH_ABORTABLE ? Errors.INVALID_TXN_STATE : error,
              "Partition was not added to the transaction");
      case CONCURRENT_TRANSACTIONS -> {
        if (version < ProduceVerification.FIRST_THAT_ADDS) {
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
    return true;
  }

  /// An error that every client repeats its request for, without asking for metadata first.
  private static void later(Errors error, AppendResult result) {
    result.refuse(
        Errors.NOT_ENOUGH_REPLICAS,
        "Unable to verify the partition has been added to the transaction. Underlying error: "
            + error);
  }
}
