package io.millrace.coordination.shard;

import io.millrace.coordination.log.CoordinatorLog;
import io.millrace.coordination.log.CoordinatorLog.Appended;
import io.millrace.coordination.log.CoordinatorLogs;
import io.millrace.replication.partition.Verification;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.coordinator.common.runtime.PartitionWriter;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.VerificationGuard;

/// Where a shard's records go: the partition it is the shard of. Called on the shard's loop.
///
/// An append that fails throws the error's own exception; the runtime rolls the shard back and
/// translates the error for clients, as it does over Kafka's own partitions. What it cannot roll
/// back is told to [FailureListener].
public final class LogWriter implements PartitionWriter {

  /// Told when a shard's records could not be appended, before the shard is rolled back.
  @FunctionalInterface
  public interface FailureListener {
    void onFailedAppend(TopicPartition shard);
  }

  /// TxnOffsetCommit versions (KIP-890).
  private static final int FIRST_COMMIT_WITH_ABORTABLE = 4;

  private static final int FIRST_COMMIT_THAT_ADDS = 5;

  private final CoordinatorLogs logs;
  private final TransactionVerifier verifier;
  private final FailureListener failures;

  /// By shard; a shard has one listener at a time. Shards of several loops come and go here.
  private final Map<TopicPartition, Registration> registrations = new ConcurrentHashMap<>();

  /// Kafka's form of the only setting that the runtime asks for. Made anew when it changes, for it
  /// is asked for with every batch.
  private volatile LogConfig config = new LogConfig(Map.of());

  public LogWriter(CoordinatorLogs logs, TransactionVerifier verifier, FailureListener failures) {
    this.logs = logs;
    this.verifier = verifier;
    this.failures = failures;
  }

  @Override
  public void registerListener(TopicPartition shard, Listener listener) {
    CoordinatorLog log = logs.leading(shard);
    if (log == null) {
      // Led no more: the image that says so is on its way, and the shard will be unloaded.
      return;
    }
    Registration registration =
        new Registration(listener, log, offset -> listener.onHighWatermarkUpdated(shard, offset));
    Registration previous = registrations.put(shard, registration);
    if (previous != null) {
      previous.log.removeHighWatermarkListener(previous.consumer);
    }
    // It is told the present one too: what moved since the replay ended was told to nobody.
    log.addHighWatermarkListener(registration.consumer);
  }

  @Override
  public void deregisterListener(TopicPartition shard, Listener listener) {
    Registration registration = registrations.get(shard);
    if (registration != null && registration.listener == listener) {
      registrations.remove(shard, registration);
      registration.log.removeHighWatermarkListener(registration.consumer);
    }
  }

  @Override
  public LogConfig config(TopicPartition shard) {
    int maxBatchBytes = logOf(shard).maxBatchBytes();
    LogConfig known = config;
    if (known.maxMessageSize() != maxBatchBytes) {
      known = new LogConfig(Map.of(TopicConfig.MAX_MESSAGE_BYTES_CONFIG, maxBatchBytes));
      config = known;
    }
    return known;
  }

  @Override
  public long append(
      TopicPartition shard,
      VerificationGuard verificationGuard,
      MemoryRecords batches,
      short transactionVersion) {
    Appended appended = logOf(shard).append(batches, CoordinatorLog.originOf(transactionVersion));
    if (appended.error() != Errors.NONE) {
      failures.onFailedAppend(shard);
      throw appended.error().exception(appended.message());
    }
    return appended.nextOffset();
  }

  /// A commit of offsets in a transaction is about to be written: the transaction's coordinator
  /// must know of this partition. What it says is noted at the log, which takes the batch then.
  @Override
  public CompletableFuture<VerificationGuard> maybeStartTransactionVerification(
      TopicPartition shard,
      String transactionalId,
      long producerId,
      short producerEpoch,
      int apiVersion) {
    CoordinatorLog log = logs.leading(shard);
    if (log == null) {
      return CompletableFuture.failedFuture(Errors.NOT_LEADER_OR_FOLLOWER.exception());
    }
    VerificationGuard guard = new VerificationGuard();
    boolean adds = apiVersion >= FIRST_COMMIT_THAT_ADDS;
    Verification verification = log.beginVerification(producerId, producerEpoch, adds, guard);
    Object token = verification.token();
    if (verification.error() != Errors.NONE) {
      return CompletableFuture.failedFuture(verification.error().exception());
    }
    if (token == null) {
      return CompletableFuture.completedFuture(VerificationGuard.SENTINEL);
    }
    CompletableFuture<VerificationGuard> verified = new CompletableFuture<>();
    verifier.verify(
        transactionalId,
        producerId,
        producerEpoch,
        List.of(shard),
        adds,
        errors -> {
          Errors error = errors.getOrDefault(shard, Errors.NONE);
          if (error == Errors.TRANSACTION_ABORTABLE && apiVersion < FIRST_COMMIT_WITH_ABORTABLE) {
            error = Errors.INVALID_TXN_STATE;
          }
          if (error == Errors.NONE) {
            log.confirm(producerId, token);
            verified.complete(guard);
          } else {
            verified.completeExceptionally(error.exception());
          }
        });
    return verified;
  }

  /// Only share groups cut their log.
  @Override
  public CompletableFuture<Void> deleteRecords(TopicPartition shard, long deleteBeforeOffset) {
    Registration registration = registrations.get(shard);
    Errors error =
        registration == null
            ? Errors.NOT_LEADER_OR_FOLLOWER
            : registration.log.deleteBefore(deleteBeforeOffset);
    return error == Errors.NONE
        ? CompletableFuture.completedFuture(null)
        : CompletableFuture.failedFuture(error.exception());
  }

  /// The log that the shard was loaded from: in a later epoch another node may have written there
  /// before this one leads again, and the shard knows nothing of that.
  private CoordinatorLog logOf(TopicPartition shard) {
    Registration registration = registrations.get(shard);
    if (registration == null) {
      throw Errors.NOT_LEADER_OR_FOLLOWER.exception();
    }
    return registration.log;
  }

  /// The epoch in which the shard writes, -1 while it does not.
  int leaderEpoch(TopicPartition shard) {
    Registration registration = registrations.get(shard);
    return registration == null ? -1 : registration.log.leaderEpoch();
  }

  private record Registration(Listener listener, CoordinatorLog log, LongConsumer consumer) {}
}
