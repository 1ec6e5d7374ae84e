package io.millrace.replication.partition;

import io.millrace.log.ProducerStates;
import io.millrace.log.append.AppendOrigin;
import io.millrace.log.append.AppendOutcome;
import io.millrace.log.append.BatchOpening;
import io.millrace.log.format.BatchHeader;
import io.millrace.replication.policy.AppendRules.Refusal;
import io.millrace.replication.policy.PartitionPolicy;
import io.millrace.replication.waiting.PendingAck;
import java.nio.ByteBuffer;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Appends for clients and coordinators. One step admits a batch, validates and writes it, and
/// queues its acknowledgement.
public final class Appends implements AppendOutcome.Cases<AppendResult, Errors> {

  private final Guard guard;
  private final Replica replica;

  Appends(Replica replica) {
    this.guard = replica.guard();
    this.replica = replica;
  }

  /// Appends batches for a client or a coordinator of this node.
  ///
  /// @param bytes lent; offsets, epoch and possibly timestamps are set in place
  /// @param requiredAcks 0, 1 or -1 (all)
  /// @param produceVersion of the request
  /// @param expectedEpoch the leader epoch that the caller relies on, -1 for any
  public void append(
      ByteBuffer bytes,
      int position,
      int length,
      short requiredAcks,
      AppendOrigin origin,
      short produceVersion,
      int expectedEpoch,
      AppendResult result) {
    result.begin(requiredAcks, length);
    Effects effects;
    synchronized (guard) {
      if (replica.suspended().any()) {
        replica.suspended().awaitNone();
      }
      Errors error = replica.checkEpoch(expectedEpoch, true);
      if (error == Errors.NONE && replica.disk().isBlocked() && !replica.disk().mayWait()) {
        error = Errors.KAFKA_STORAGE_ERROR;
      }
      if (error != Errors.NONE) {
        result.refuse(error, null);
        noteStorageRefusal(bytes, position, length, origin, error);
        return;
      }
      effects = guard.begin();
      Refusal refusal = admit(bytes, position, length, requiredAcks, origin);
      if (refusal == null) {
        write(bytes, position, length, origin, produceVersion, result);
      } else {
        result.refuse(refusal.error(), refusal.message());
      }
      if (result.opening == null) {
        replica.traffic().onProduce(origin, result.error, length);
      }
      effects.end();
    }
    effects.run();
  }

  /// Responds to a client's batch that has failed validation outside the guard.
  public void refuse(BatchOpening failed, AppendResult result) {
    result.refuse(failed.error(), failed.message(), failed.recordErrors());
    guard.run(_ -> {
      result.logStartOffset = replica.log().logStartOffset();
      replica.traffic().onProduce(AppendOrigin.CLIENT, failed.error(), failed.receivedBytes());
    });
  }

  /// Returns null if the batch goes on to the log, which validates it.
  private @Nullable Refusal admit(
      ByteBuffer bytes, int position, int length, short requiredAcks, AppendOrigin origin) {
    if (origin.isClient() && replica.isReplaced()) {
      return new Refusal(Errors.NOT_LEADER_OR_FOLLOWER, null);
    }
    PartitionPolicy policy = replica.policy();
    Refusal refusal = policy.fence(replica.view(), origin);
    if (refusal != null) {
      if (origin.isClient()) {
        replica.view().awaitRetry(bytes, position, length);
      }
      return refusal;
    }
    if (requiredAcks == -1 && mustWaitForReplicas(bytes, position, length)) {
      // A batch that waits behind one that a full disk has refused gets the same error.
      boolean diskFull = replica.log().shortage() != null && !replica.underMinInSync();
      return new Refusal(
          diskFull ? Errors.KAFKA_STORAGE_ERROR : Errors.NOT_ENOUGH_REPLICAS, notEnoughReplicas());
    }
    refusal = policy.beforeAppend(replica.view(), bytes, position, length, origin);
    return refusal == null && origin.isClient() && mayOvertakeFirstBatch(bytes, position, length)
        ? new Refusal(Errors.NOT_LEADER_OR_FOLLOWER, null)
        : refusal;
  }

  private void write(
      ByteBuffer bytes,
      int position,
      int length,
      AppendOrigin origin,
      short produceVersion,
      AppendResult result) {
    result.leaderEpoch = replica.state().leaderEpoch();
    replica.suspended().appendOn(result.worker);
    AppendOutcome outcome =
        replica
            .log()
            .appendAsLeader(bytes, position, length, result.leaderEpoch, origin, produceVersion);
    replica.suspended().appendOn(null);
    if (outcome instanceof AppendOutcome.Appended appended) {
      replica.onLeaderAppend(appended);
    }
    result.error = outcome.match(this, result);
    noteStorageRefusal(bytes, position, length, origin, result.error);
    if (result.awaitOffset != AppendResult.ACKED && result.ack instanceof PendingAck ack) {
      Errors now = queueAck(result.leaderEpoch, result.awaitOffset, result.requiredAcks == -1, ack);
      if (now != null) {
        guard.effects().completedAcks().addCompleted(ack, now);
      }
    }
  }

  /// The disk may recover before the producer's next batch, which must not overtake this one.
  private void noteStorageRefusal(
      ByteBuffer bytes, int position, int length, AppendOrigin origin, Errors error) {
    if (error == Errors.KAFKA_STORAGE_ERROR
        && origin.isClient()
        && replica.role() instanceof LeaderReplica leader) {
      leader.refusedProducers().add(bytes, position, length, replica.host().nanos());
    }
  }

  @Override
  public Errors onAppended(AppendOutcome.Appended appended, AppendResult result) {
    result.baseOffset = appended.firstOffset();
    result.lastOffset = appended.lastOffset();
    result.logAppendTimeMs = appended.logAppendTimeMs();
    result.logStartOffset = appended.logStartOffset();
    result.waitNanos = replica.log().pace().waitNanos();
    replica.traffic().onAppend(result.lastOffset - result.baseOffset + 1, result.length);
    result.awaitOffset = offsetToAwait(appended.lastOffset() + 1, result.requiredAcks);
    return Errors.NONE;
  }

  @Override
  public Errors onDuplicate(AppendOutcome.Duplicate duplicate, AppendResult result) {
    result.logStartOffset = duplicate.logStartOffset();
    result.awaitOffset = offsetToAwait(duplicate.lastOffset() + 1, result.requiredAcks);
    if (duplicate.firstOffset() < 0) {
      return Errors.DUPLICATE_SEQUENCE_NUMBER;
    }
    result.baseOffset = duplicate.firstOffset();
    result.lastOffset = duplicate.lastOffset();
    result.logAppendTimeMs = duplicate.logAppendTimeMs();
    return Errors.NONE;
  }

  @Override
  public Errors onRefused(AppendOutcome.Refused refused, AppendResult result) {
    result.recordErrors = refused.recordErrors();
    result.opening = refused.opening();
    result.logStartOffset = replica.log().logStartOffset();
    if (isGap(refused.error()) && !knowsAllBefore()) {
      return Errors.NOT_LEADER_OR_FOLLOWER;
    }
    result.message = refused.message();
    return refused.error();
  }

  @Override
  public Errors onFailed(AppendOutcome.Failed failed, AppendResult result) {
    result.message = failed.cause().getMessage();
    guard.effects().failDisk(failed.cause());
    return Errors.KAFKA_STORAGE_ERROR;
  }

  /// A transaction is about to write here for the first time. If the result has a token, its
  /// coordinator must be asked whether the partition takes part, and [#confirm] told; until then no
  /// batch of it is taken (KIP-890).
  ///
  /// @param firstSequence of its first batch, -1 where it has none
  /// @param bumps whether the producer's epoch goes up with each transaction
  /// @param token a new object that tells this verification from others
  public Verification beginVerification(
      long producerId, short epoch, int firstSequence, boolean bumps, Object token) {
    return guard.update(_ -> {
      Errors error =
          replica.isLeading()
              ? replica.policy().beforeTransaction(replica.view(), producerId)
              : Errors.NONE;
      if (error == Errors.NONE) {
        error = replica.leaderError();
      }
      if (error != Errors.NONE) {
        return Verification.refused(error);
      }
      ProducerStates producers = replica.log().producers();
      return epoch < producers.epochOf(producerId)
          ? Verification.refused(Errors.INVALID_PRODUCER_EPOCH)
          : new Verification(
              Errors.NONE,
              producers.beginVerification(producerId, epoch, firstSequence, bumps, token));
    });
  }

  /// The coordinator knows that this partition takes part in the producer's transaction. Without
  /// effect where that has ended meanwhile.
  public void confirm(long producerId, Object token) {
    guard.run(_ -> replica.log().producers().confirm(producerId, token));
  }

  private boolean mustWaitForReplicas(ByteBuffer bytes, int position, int length) {
    LeaderReplica leader = replica.leader();
    if (leader == null) {
      return false;
    }
    if (replica.underMinInSync() || (leader.isCutOff() && !storesGroups())) {
      leader.refusedProducers().add(bytes, position, length, replica.host().nanos());
      return true;
    }
    return !leader.refusedProducers().isEmpty()
        && leader.refusedProducers().isAheadOf(bytes, position, length, replica.host().nanos());
  }

  /// The coordinator undoes a change that it cannot write, but a member that leaves does not retry.
  private boolean storesGroups() {
    return replica.id().topic().equals(Topic.GROUP_METADATA_TOPIC_NAME);
  }

  /// The log lets an unknown producer begin at any sequence, since its state may have expired. But
  /// its first batch may have gone to a former leader, or have come here too early. Behind a later
  /// batch, the first would be out of order for ever (KAFKA-15591).
  ///
  /// A client repeats a batch only when no earlier one is open. So a repetition may begin.
  private boolean mayOvertakeFirstBatch(ByteBuffer bytes, int position, int length) {
    LeaderReplica leader = replica.leader();
    return leader != null
        && beginsInTheMiddle(bytes, position, length)
        && (leader.leaderEpoch() > 0 || leader.isNew())
        && !leader.unknownProducers().repeats(bytes, position, length, replica.host().nanos());
  }

  private boolean beginsInTheMiddle(ByteBuffer bytes, int position, int length) {
    return RefusedProducers.isIdempotent(bytes, position, length)
        && BatchHeader.baseSequence(bytes, position) > 0
        && replica.log().producers().epochOf(BatchHeader.producerId(bytes, position)) < 0;
  }

  /// Whether the producer's batches before this one are missing, at which it gives up, or begins
  /// anew.
  private static boolean isGap(Errors error) {
    return error == Errors.OUT_OF_ORDER_SEQUENCE_NUMBER;
  }

  /// Only an up-to-date leader can be sure that a batch is missing. A deposed leader lacks what its
  /// successor stored. A new leader may itself have refused the batch.
  private boolean knowsAllBefore() {
    LeaderReplica leader = replica.leader();
    return replica.host().hasCurrentMetadata() && leader != null && !leader.isNew();
  }

  private String notEnoughReplicas() {
    if (!replica.racks().isMet(replica.state())) {
      return "The in-sync replicas of "
          + replica.id().topicPartition()
          + " are in "
          + replica.racks().inSync(replica.state())
          + " region(s) by broker.rack, and min.insync.racks requires "
          + replica.racks().required(replica.state());
    }
    if (replica.leader() instanceof LeaderReplica leader && leader.isCutOff()) {
      return "This broker has lost contact with the controller and with an in-sync replica";
    }
    return replica.underMinInSync()
        ? "The size of the current ISR ("
            + replica.state().isr().length
            + ") is insufficient to satisfy the min.isr requirement of "
            + replica.effectiveMinInSyncReplicas()
            + " for partition "
            + replica.id().topicPartition()
        : "An earlier batch of this producer was refused and must be retried first";
  }

  /// What an acknowledgement waits for, beyond what has been reached.
  private long offsetToAwait(long endOffset, short requiredAcks) {
    boolean waits =
        switch (requiredAcks) {
          case -1 -> replica.highWatermark() < endOffset;
          case 1 -> replica.acksOneEnd() < endOffset;
          default -> false;
        };
    return waits ? endOffset : AppendResult.ACKED;
  }

  /// Waits until everything below `endOffset` may be acknowledged.
  ///
  /// @param leaderEpoch of the append. If this replica has stopped leading since, the offsets may
  ///   belong to other records, and the result is NOT_LEADER_OR_FOLLOWER
  /// @param all whether the whole ISR must have it (acks=all), or this replica's disk is enough
  /// @return the outcome if it is known now; null if `ack` is queued
  public @Nullable Errors awaitAck(int leaderEpoch, long endOffset, boolean all, PendingAck ack) {
    return guard.<@Nullable Errors>update(_ -> queueAck(leaderEpoch, endOffset, all, ack));
  }

  /// Stops waiting, after a timeout or a disconnect.
  ///
  /// @return false if `ack` has its outcome already, which may not have been reported yet
  public boolean cancelAck(PendingAck ack) {
    return guard.update(_ -> replica.acks().remove(ack));
  }

  private @Nullable Errors queueAck(int leaderEpoch, long endOffset, boolean all, PendingAck ack) {
    Errors error = replica.leaderError();
    if (error != Errors.NONE) {
      return error;
    }
    if (!replica.roles().hasLedSince(leaderEpoch)) {
      return Errors.NOT_LEADER_OR_FOLLOWER;
    }
    long reached = all ? replica.highWatermark() : replica.acksOneEnd();
    if (reached >= endOffset) {
      return (all && replica.underMinInSync()) || !replica.policy().mayAcknowledge(replica.view())
          ? Errors.NOT_ENOUGH_REPLICAS_AFTER_APPEND
          : Errors.NONE;
    }
    replica.acks().add(ack, endOffset, all);
    return null;
  }
}
