package io.millrace.coordination.transaction;

import io.millrace.coordination.shard.CoordinatorBudget;
import io.millrace.coordination.shard.ShardCharges;
import io.millrace.runtime.Application;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.CoordinatorLoadInProgressException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.coordinator.common.runtime.CoordinatorMetadataImage;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorResult;
import org.apache.kafka.coordinator.common.runtime.CoordinatorShard;
import org.apache.kafka.coordinator.transaction.TransactionState;
import org.apache.kafka.coordinator.transaction.generated.TransactionLogKey;
import org.apache.kafka.coordinator.transaction.generated.TransactionLogValue;
import org.apache.kafka.server.common.TransactionVersion;
import org.apache.kafka.timeline.SnapshotRegistry;
import org.apache.kafka.timeline.TimelineHashMap;
import org.jspecify.annotations.Nullable;

/// The transactional ids of one partition of `__transaction_state`. Operations see what was written
/// last, committed or not, and are answered when that is committed; reads see what is committed.
///
/// Belongs to its loop.
final class TransactionShard implements CoordinatorShard<CoordinatorRecord> {

  private final TopicPartition shard;
  private final ShardSurroundings surroundings;
  private final ShardCharges charges;
  private final TimelineHashMap<String, Transaction> transactions;

  /// The start times of the transactions that were open at a restore and must not commit, by id.
  private final Map<String, Long> interrupted = new HashMap<>();

  TransactionShard(
      TopicPartition shard,
      SnapshotRegistry snapshots,
      ShardSurroundings surroundings,
      CoordinatorBudget budget) {
    this.shard = shard;
    this.surroundings = surroundings;
    this.transactions = new TimelineHashMap<>(snapshots, 0);
    this.charges =
        new ShardCharges(
            budget,
            snapshots,
            id -> find(id) instanceof Transaction known ? known.heapBytes() + id.length() : 0);
  }

  @Override
  public void replay(long offset, long producerId, short producerEpoch, CoordinatorRecord record) {
    if (record.key() instanceof TransactionLogKey key) {
      if (record.value() == null) {
        transactions.remove(key.transactionalId());
        charges.update(key.transactionalId());
      } else if (record.value().message() instanceof TransactionLogValue value) {
        transactions.put(key.transactionalId(), new Transaction(value));
        charges.update(key.transactionalId());
        charges.readOwner(key.transactionalId(), value);
      }
    }
  }

  @Override
  public void onLoaded(CoordinatorMetadataImage image) {
    charges.onLoaded();
    transactions.forEach((id, transaction) -> {
      if (transaction.state() == TransactionState.ONGOING
          && surroundings.mayRepeatSwitch(transaction)) {
        interrupted.put(id, transaction.startMs());
      }
    });
    surroundings.onLoaded(shard);
  }

  @Override
  public void onUnloaded() {
    charges.close();
    surroundings.onUnloaded(shard);
  }

  private @Nullable Transaction find(String transactionalId) {
    return transactions.get(transactionalId);
  }

  // ---- results ----

  private CoordinatorRecord record(String transactionalId, Transaction state) {
    TransactionInvariants.beforeWrite(find(transactionalId), state);
    CoordinatorRecord record = state.record(transactionalId, surroundings.valueVersion());
    if (record.value().version() > 0) {
      charges.writeOwner(transactionalId, record.value().message());
    }
    return record;
  }

  private static <T> CoordinatorResult<Decision<T>, CoordinatorRecord> answer(T answer) {
    return new CoordinatorResult<>(List.of(), new Decision<>(answer, List.of()));
  }

  private <T> CoordinatorResult<Decision<T>, CoordinatorRecord> write(
      String transactionalId, Transaction next, T answer) {
    return new CoordinatorResult<>(
        List.of(record(transactionalId, next)), new Decision<>(answer, List.of()));
  }

  /// Makes the response wait for a commit, by writing the id's state again if nothing else is
  /// written. This coordinator may have been replaced without knowing it, and then its old state
  /// would fence a valid producer. A replaced leader commits nothing, so the client retries.
  <T> CoordinatorResult<Decision<T>, CoordinatorRecord> confirm(
      String transactionalId, CoordinatorResult<Decision<T>, CoordinatorRecord> result) {
    if (!result.records().isEmpty()) {
      return result;
    }
    Transaction known = find(transactionalId);
    CoordinatorRecord unchanged =
        known == null ? Transaction.tombstone(transactionalId) : record(transactionalId, known);
    return new CoordinatorResult<>(List.of(unchanged), result.response());
  }

  /// Whether a producer gives up after this error.
  static boolean isFinal(Errors error) {
    return error != Errors.NONE && !(error.exception() instanceof RetriableException);
  }

  <T> CoordinatorResult<Decision<T>, CoordinatorRecord> confirmIfFinal(
      String transactionalId,
      CoordinatorResult<Decision<T>, CoordinatorRecord> result,
      Function<T, Errors> errorOf) {
    return isFinal(errorOf.apply(result.response().answer()))
        ? confirm(transactionalId, result)
        : result;
  }

  /// @param ending in PREPARE_*
  private <T> CoordinatorResult<Decision<T>, CoordinatorRecord> end(
      String transactionalId, Transaction ending, T answer) {
    if (ending.partitions().isEmpty()) {
      return write(transactionalId, ending.complete(surroundings.nowMs()), answer);
    }
    return new CoordinatorResult<>(
        List.of(record(transactionalId, ending)),
        new Decision<>(answer, List.of(named(transactionalId, ending))));
  }

  private Ending named(String transactionalId, Transaction ending) {
    return new Ending(shard, surroundings.leaderEpoch(shard), transactionalId, ending);
  }

  // ---- a producer begins ----

  /// InitProducerId. Another producer's open transaction is aborted first; the new one asks again.
  ///
  /// @param producerId that the producer has, −1 where it begins
  /// @param epoch likewise
  CoordinatorResult<Decision<ProducerIdentity>, CoordinatorRecord> begin(
      Application application,
      String transactionalId,
      int timeoutMs,
      long producerId,
      short epoch) {
    charges.claim(transactionalId, application);
    Transaction known = find(transactionalId);
    if (known == null) {
      boolean admitted = charges.admits(transactionalId, Transaction.HEAP_BYTES);
      long id = admitted ? surroundings.nextProducerId() : Transaction.NO_ID;
      if (id < 0) {
        return answer(ProducerIdentity.refused(Errors.COORDINATOR_LOAD_IN_PROGRESS));
      }
      Transaction first = Transaction.first(id, timeoutMs, surroundings.nowMs());
      return write(transactionalId, first, ProducerIdentity.of(first));
    }
    if (known.isEnding()) {
      return answer(ProducerIdentity.refused(Errors.CONCURRENT_TRANSACTIONS));
    }
    boolean goesOn = producerId != Transaction.NO_ID;
    if (goesOn
        && producerId != known.producerId()
        && !(producerId == known.previousProducerId() && Transaction.isExhausted(epoch))) {
      return answer(ProducerIdentity.refused(Errors.PRODUCER_FENCED));
    }
    if (known.state() == TransactionState.ONGOING) {
      if (goesOn && epoch != known.epoch()) {
        return answer(ProducerIdentity.refused(Errors.PRODUCER_FENCED));
      }
      Transaction fenced = fence(known);
      return fenced == null
          ? answer(ProducerIdentity.refused(Errors.COORDINATOR_LOAD_IN_PROGRESS))
          : end(transactionalId, fenced, ProducerIdentity.refused(Errors.CONCURRENT_TRANSACTIONS));
    }
    return goesOn && epoch != known.epoch() && epoch != known.lastEpoch()
        ? answer(ProducerIdentity.refused(Errors.PRODUCER_FENCED))
        : begin(transactionalId, known, timeoutMs, goesOn ? epoch : Transaction.NO_EPOCH);
  }

  /// @param epoch that the producer has, −1 where it begins
  private CoordinatorResult<Decision<ProducerIdentity>, CoordinatorRecord> begin(
      String transactionalId, Transaction known, int timeoutMs, short epoch) {
    long id = known.producerId();
    short next = known.epoch();
    short last = known.lastEpoch();
    if (epoch == Transaction.NO_EPOCH || epoch == known.epoch()) {
      last = epoch;
      next++;
      if (known.isExhausted()) {
        id = surroundings.nextProducerId();
        next = 0;
        if (id < 0) {
          return answer(ProducerIdentity.refused(Errors.COORDINATOR_LOAD_IN_PROGRESS));
        }
      }
    }
    // Else it has its new epoch already, and the answer was lost.
    Transaction begun = known.begun(id, next, last, timeoutMs, surroundings.nowMs());
    return write(transactionalId, begun, ProducerIdentity.of(begun));
  }

  /// Aborts an open transaction with an epoch that no producer has, so that its producer can write
  /// no more. Null where there is no producer id to go on with yet.
  private @Nullable Transaction fence(Transaction known) {
    TransactionVersion version = surroundings.version();
    long next = Transaction.NO_ID;
    if (version.supportsEpochBump() && known.isExhausted()) {
      next = surroundings.nextProducerId();
      if (next < 0) {
        return null;
      }
    }
    short epoch = known.epoch();
    return known.ending(
        false,
        epoch == Short.MAX_VALUE ? epoch : (short) (epoch + 1),
        version.supportsEpochBump() ? epoch : Transaction.NO_EPOCH,
        next,
        version.featureLevel(),
        surroundings.nowMs());
  }

  // ---- partitions ----

  /// Whether the producer with this epoch may go on with a transaction.
  private static Errors check(@Nullable Transaction known, long producerId, short epoch) {
    if (known == null) {
      return Errors.INVALID_PRODUCER_ID_MAPPING;
    }
    if (known.isEnding()) {
      // First: the producer may have its next identity, which follows with the end.
      return Errors.CONCURRENT_TRANSACTIONS;
    }
    if (known.producerId() != producerId) {
      return Errors.INVALID_PRODUCER_ID_MAPPING;
    }
    return known.epoch() == epoch ? Errors.NONE : Errors.PRODUCER_FENCED;
  }

  /// Partitions take part from now on.
  CoordinatorResult<Decision<Errors>, CoordinatorRecord> add(
      String transactionalId,
      long producerId,
      short epoch,
      Collection<TopicPartition> partitions,
      TransactionVersion version) {
    Transaction known = find(transactionalId);
    Errors error = check(known, producerId, epoch);
    if (known == null
        || error != Errors.NONE
        || (known.state() == TransactionState.ONGOING
            && known.partitions().containsAll(partitions))) {
      return answer(error);
    }
    Transaction next =
        known.with(
            partitions,
            version.featureLevel(),
            surroundings.nowMs(),
            surroundings.metadataOffset());
    return charges.admits(transactionalId, next.heapBytes() - known.heapBytes())
        ? write(transactionalId, next, Errors.NONE)
        : answer(Errors.COORDINATOR_LOAD_IN_PROGRESS);
  }

  /// Which of the partitions do not take part, and why.
  Map<TopicPartition, Errors> verify(
      String transactionalId,
      long producerId,
      short epoch,
      Collection<TopicPartition> partitions,
      long committedOffset) {
    Transaction known = transactions.get(transactionalId, committedOffset);
    Errors error = check(known, producerId, epoch);
    Map<TopicPartition, Errors> errors = new LinkedHashMap<>();
    for (TopicPartition partition : partitions) {
      if (error != Errors.NONE) {
        errors.put(partition, error);
      } else if (known != null && !known.partitions().contains(partition)) {
        errors.put(partition, Errors.TRANSACTION_ABORTABLE);
      }
    }
    return errors;
  }

  /// [#verify] with the latest state, for a response with a final error.
  CoordinatorResult<Decision<Map<TopicPartition, Errors>>, CoordinatorRecord> verifyAndConfirm(
      String transactionalId, long producerId, short epoch, Collection<TopicPartition> partitions) {
    return confirm(
        transactionalId,
        answer(
            verify(transactionalId, producerId, epoch, partitions, SnapshotRegistry.LATEST_EPOCH)));
  }

  // ---- the end ----

  /// EndTxn of a client whose epoch stays.
  CoordinatorResult<Decision<ProducerIdentity>, CoordinatorRecord> end(
      String transactionalId, long producerId, short epoch, boolean commit) {
    Transaction known = find(transactionalId);
    if (known == null || known.producerId() != producerId) {
      return answer(ProducerIdentity.refused(Errors.INVALID_PRODUCER_ID_MAPPING));
    }
    if (known.epoch() != epoch) {
      return answer(ProducerIdentity.refused(Errors.PRODUCER_FENCED));
    }
    if (known.state() == TransactionState.ONGOING) {
      boolean refused = commit && (hasLostTopic(known) || isInterrupted(transactionalId, known));
      Transaction ending =
          known.ending(
              commit && !refused,
              epoch,
              known.lastEpoch(),
              Transaction.NO_ID,
              TransactionVersion.TV_0.featureLevel(),
              surroundings.nowMs());
      return end(
          transactionalId,
          ending,
          ProducerIdentity.refused(refused ? Errors.TRANSACTION_ABORTABLE : Errors.NONE));
    }
    if (known.state() == TransactionState.EMPTY || known.isCommitted() != commit) {
      return answer(ProducerIdentity.refused(Errors.INVALID_TXN_STATE));
    }
    return answer(
        ProducerIdentity.refused(known.isEnding() ? Errors.CONCURRENT_TRANSACTIONS : Errors.NONE));
  }

  /// EndTxn of a client whose epoch goes up with each transaction (KIP-890): a repetition is told
  /// from the end of the next transaction by its epoch, and an abort may come before any partition.
  CoordinatorResult<Decision<ProducerIdentity>, CoordinatorRecord> endAndBump(
      String transactionalId, long producerId, short epoch, boolean commit) {
    Transaction known = find(transactionalId);
    if (known == null) {
      return answer(ProducerIdentity.refused(Errors.INVALID_PRODUCER_ID_MAPPING));
    }
    boolean ended =
        known.state() != TransactionState.ONGOING && known.state() != TransactionState.EMPTY;
    if (ended && known.isRepetition(producerId, epoch)) {
      return answer(
          known.isCommitted() != commit
              ? ProducerIdentity.refused(Errors.INVALID_TXN_STATE)
              : ProducerIdentity.of(known.isEnding() ? known.complete(0) : known));
    }
    Errors error = check(known, producerId, epoch);
    if (error != Errors.NONE) {
      return answer(ProducerIdentity.refused(error));
    }
    if (commit && known.state() != TransactionState.ONGOING) {
      return answer(ProducerIdentity.refused(Errors.INVALID_TXN_STATE));
    }
    long next = known.isExhausted() ? surroundings.nextProducerId() : Transaction.NO_ID;
    if (known.isExhausted() && next < 0) {
      return answer(ProducerIdentity.refused(Errors.COORDINATOR_LOAD_IN_PROGRESS));
    }
    boolean refused = commit && (hasLostTopic(known) || isInterrupted(transactionalId, known));
    Transaction ending =
        known.ending(
            commit && !refused,
            (short) (epoch + 1),
            epoch,
            next,
            TransactionVersion.TV_2.featureLevel(),
            surroundings.nowMs());
    return end(
        transactionalId,
        ending,
        refused
            ? ProducerIdentity.refused(Errors.TRANSACTION_ABORTABLE)
            : ProducerIdentity.of(ending.complete(0)));
  }

  /// A restore aborts the records in the deleted topic, so the others are aborted too. The producer
  /// is not fenced: its own abort then succeeds as a repetition.
  private boolean hasLostTopic(Transaction open) {
    return !surroundings.deletedTopics(open).isEmpty();
  }

  private boolean isInterrupted(String transactionalId, Transaction open) {
    return interrupted.get(transactionalId) instanceof Long startMs && startMs == open.startMs();
  }

  /// The producers whose commits wait for their completion, and include this deleted topic.
  ///
  /// @throws CoordinatorLoadInProgressException if such a decision may still be lost
  List<Long> committingIn(Uuid topicId, long committedOffset) {
    List<Long> producers = new ArrayList<>();
    transactions.forEach((id, latest) -> {
      if (latest.state() == TransactionState.PREPARE_COMMIT
          && surroundings.deletedTopics(latest).contains(topicId)) {
        if (!(describe(id, committedOffset) instanceof Transaction stored
            && stored.isSameDecision(latest))) {
          throw new CoordinatorLoadInProgressException("A commit is not replicated yet.");
        }
        producers.add(latest.producerId());
      }
    });
    return producers;
  }

  /// All partitions have their markers.
  CoordinatorResult<Decision<Errors>, CoordinatorRecord> complete(Ending ending) {
    Transaction known = find(ending.transactionalId());
    return known == null || !known.isSameDecision(ending.transaction())
        ? answer(Errors.NONE)
        : write(ending.transactionalId(), known.complete(surroundings.nowMs()), Errors.NONE);
  }

  /// What was decided, by this coordinator or one before.
  CoordinatorResult<Decision<Errors>, CoordinatorRecord> resume() {
    List<Ending> endings = new ArrayList<>();
    transactions.forEach((id, transaction) -> {
      if (transaction.isEnding()) {
        endings.add(named(id, transaction));
      }
    });
    return new CoordinatorResult<>(List.of(), new Decision<>(Errors.NONE, endings));
  }

  // ---- time ----

  /// Aborts what has been open for longer than its producer said, or is [#interrupted].
  CoordinatorResult<Decision<Errors>, CoordinatorRecord> abortTimedOut() {
    long nowMs = surroundings.nowMs();
    List<CoordinatorRecord> records = new ArrayList<>();
    List<Ending> endings = new ArrayList<>();
    transactions.forEach((id, transaction) -> {
      if (transaction.state() == TransactionState.ONGOING
          && (transaction.isTimedOut(nowMs) || isInterrupted(id, transaction))) {
        Transaction fenced = fence(transaction);
        if (fenced != null) {
          records.add(record(id, fenced));
          endings.add(named(id, fenced));
        }
      }
    });
    return new CoordinatorResult<>(
        records, new Decision<>(Errors.NONE, endings), null, true, false);
  }

  /// Forgets ids that nobody has used for `transactional.id.expiration.ms`.
  CoordinatorResult<Decision<Errors>, CoordinatorRecord> removeExpired(long expirationMs) {
    long before = surroundings.expiryMs() - expirationMs;
    List<CoordinatorRecord> records = new ArrayList<>();
    transactions.forEach((id, transaction) -> {
      if (transaction.state().isExpirationAllowed() && transaction.updatedMs() <= before) {
        records.add(Transaction.tombstone(id));
      }
    });
    return new CoordinatorResult<>(
        records, new Decision<>(Errors.NONE, List.of()), null, true, false);
  }

  @Nullable Transaction describe(String transactionalId, long committedOffset) {
    return transactions.get(transactionalId, committedOffset);
  }

  /// By transactional id.
  Map<String, Transaction> all(long committedOffset) {
    Map<String, Transaction> found = new LinkedHashMap<>();
    transactions
        .entrySet(committedOffset)
        .forEach(entry -> found.put(entry.getKey(), entry.getValue()));
    return found;
  }
}
