package io.millrace.replication.partition;

import io.millrace.log.ProducerStates;
import io.millrace.log.append.AppendOrigin;
import io.millrace.log.append.AppendOutcome;
import io.millrace.log.format.BatchHeader;
import io.millrace.replication.policy.AppendRules.Refusal;
import io.millrace.replication.policy.PartitionPolicy;
import io.millrace.replication.waiting.PendingAck;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Appends for clients and coordinators. One step admits a batch, validates and writes it, and
/// queues its acknowledgement.
final class Appends implements AppendOutcome.Cases<AppendResult, Errors> {

  private final Partition partition;
  private final Replica replica;

  Appends(Partition partition, Replica replica) {
    this.partition = partition;
    this.replica = replica;
  }

  void append(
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
    synchronized (replica) {
      if (replica.suspended().any()) {
        partition.awaitSteps();
      }
      Errors error = replica.checkEpoch(expectedEpoch, true);
      if (error == Errors.NONE && partition.disk().isBlocked() && !partition.disk().mayWait()) {
        error = Errors.KAFKA_STORAGE_ERROR;
      }
      if (error != Errors.NONE) {
        result.refuse(error, null);
        noteStorageRefusal(bytes, position, length, origin, error);
        return;
      }
      effects = replica.begin();
      Refusal refusal = admit(bytes, position, length, requiredAcks, origin);
      if (refusal == null) {
        write(bytes, position, length, origin, produceVersion, result);
      } else {
        result.refuse(refusal.error(), refusal.message());
      }
      if (result.opening == null) {
        replica.traffic().onProduce(origin, result.error, length);
      }
      effects.end(replica);
    }
    effects.run(partition, replica);
  }

  /// Returns null if the batch goes on to the log, which validates it.
  private @Nullable Refusal admit(
      ByteBuffer bytes, int position, int length, short requiredAcks, AppendOrigin origin) {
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
        replica.effects().completedAcks().addCompleted(ack, now);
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
    replica.effects().failDisk(failed.cause());
    return Errors.KAFKA_STORAGE_ERROR;
  }

  Verification beginVerification(
      long producerId, short epoch, int firstSequence, boolean bumps, Object token) {
    Errors refusal = checkPolicy(producerId);
    if (refusal != Errors.NONE) {
      return Verification.refused(refusal);
    }
    synchronized (replica) {
      Errors error = replica.leaderError();
      if (error != Errors.NONE) {
        return Verification.refused(error);
      }
      ProducerStates producers = replica.log().producers();
      return epoch < producers.epochOf(producerId)
          ? Verification.refused(Errors.INVALID_PRODUCER_EPOCH)
          : new Verification(
              Errors.NONE,
              producers.beginVerification(producerId, epoch, firstSequence, bumps, token));
    }
  }

  private Errors checkPolicy(long producerId) {
    Effects effects;
    Errors error;
    synchronized (replica) {
      if (replica.policy().isDefault() || !replica.isLeading()) {
        return Errors.NONE;
      }
      effects = replica.begin();
      error = replica.policy().beforeTransaction(replica.view(), producerId);
      effects.end(replica);
    }
    effects.run(partition, replica);
    return error;
  }

  void confirm(long producerId, Object token) {
    synchronized (replica) {
      replica.log().producers().confirm(producerId, token);
    }
  }

  private boolean mustWaitForReplicas(ByteBuffer bytes, int position, int length) {
    LeaderReplica leader = replica.leader();
    if (leader == null) {
      return false;
    }
    if (replica.underMinInSync() || leader.isCutOff()) {
      leader.refusedProducers().add(bytes, position, length, replica.host().nanos());
      return true;
    }
    return !leader.refusedProducers().isEmpty()
        && leader.refusedProducers().isAheadOf(bytes, position, length, replica.host().nanos());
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
          case 1 -> replica.acknowledgedEnd() < endOffset;
          default -> false;
        };
    return waits ? endOffset : AppendResult.ACKED;
  }

  /// See [Partition#awaitAck]. Under the guard.
  @Nullable Errors queueAck(int leaderEpoch, long endOffset, boolean all, PendingAck ack) {
    Errors error = replica.leaderError();
    if (error != Errors.NONE) {
      return error;
    }
    if (!replica.hasLedSince(leaderEpoch)) {
      return Errors.NOT_LEADER_OR_FOLLOWER;
    }
    long reached = all ? replica.highWatermark() : replica.acknowledgedEnd();
    if (reached >= endOffset) {
      return (all && replica.underMinInSync()) || !replica.policy().mayAcknowledge(replica.view())
          ? Errors.NOT_ENOUGH_REPLICAS_AFTER_APPEND
          : Errors.NONE;
    }
    replica.acks().add(ack, endOffset, all);
    return null;
  }
}
