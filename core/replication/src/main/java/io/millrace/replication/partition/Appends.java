package io.millrace.replication.partition;

import io.millrace.log.ProducerStates;
import io.millrace.log.append.AppendOrigin;
import io.millrace.log.append.AppendOutcome;
import io.millrace.log.format.BatchHeader;
import io.millrace.metadata.link.LinkedTopic;
import io.millrace.replication.waiting.AckWaiter;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Appends for clients, and what their acknowledgements wait for.
final class Appends implements AppendOutcome.Cases<AppendAnswer, Errors> {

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
      AppendAnswer answer) {
    answer.begin(requiredAcks, length);
    Effects effects;
    synchronized (replica) {
      if (replica.suspendedSteps > 0) {
        partition.awaitSteps();
      }
      Errors error = replica.checkEpoch(expectedEpoch, true);
      if (error == Errors.NONE && partition.disk().isBlocked() && !partition.disk().mayWait()) {
        error = Errors.KAFKA_STORAGE_ERROR;
      }
      if (error != Errors.NONE) {
        answer.refuse(error, null);
        noteStorageRefusal(bytes, position, length, origin, error);
        return;
      }
      boolean takenOver =
          replica.takenOver && origin.isClient() && replica.log.config().tier().enabled();
      if (takenOver || replica.linkLimits.lacksLease()) {
        if (origin.isClient() && replica.leader() instanceof LeaderReplica leader) {
          leader.refusedProducers().add(bytes, position, length, replica.host.nanos());
        }
        replica.traffic.onProduce(origin, Errors.NOT_ENOUGH_REPLICAS);
        answer.refuse(
            Errors.NOT_ENOUGH_REPLICAS,
            takenOver
                ? "This cluster is fenced: another cluster has restored the topic from the tier store"
                : "This cluster does not hold the lease of the topic's cluster link");
        return;
      }
      if (requiredAcks == -1 && mustWaitForReplicas(bytes, position, length)) {
        // A batch that waits behind one that a full disk has refused gets the same error.
        boolean diskFull = replica.log.shortage() != null && !replica.underMinInSync();
        answer.refuse(
            diskFull ? Errors.KAFKA_STORAGE_ERROR : Errors.NOT_ENOUGH_REPLICAS,
            notEnoughReplicas());
        replica.traffic.onProduce(origin, answer.error);
        return;
      }
      answer.leaderEpoch = replica.state.leaderEpoch();
      effects = replica.begin();
      LinkedTopic linked = replica.linked;
      if (linked == null
          || new LinkedAppends(replica, linked).admits(bytes, position, length, origin, answer)) {
        write(bytes, position, length, origin, produceVersion, answer);
      }
      effects.end(replica);
    }
    effects.run(partition, replica);
  }

  private void write(
      ByteBuffer bytes,
      int position,
      int length,
      AppendOrigin origin,
      short produceVersion,
      AppendAnswer answer) {
    if (origin.isClient() && mayOvertakeFirstBatch(bytes, position, length)) {
      replica.traffic.onProduce(origin, Errors.NOT_LEADER_OR_FOLLOWER);
      answer.refuse(Errors.NOT_LEADER_OR_FOLLOWER, null);
      return;
    }

    if (origin.isClient() && replica.linkLimits.mayHaveForeignProducers()) {
      Errors error = new PromotedProducers(replica).refuseFalseDuplicate(bytes, position, length);
      if (error != Errors.NONE) {
        replica.traffic.onProduce(origin, error);
        answer.refuse(error, null);
        return;
      }
    }
    replica.appender = answer.worker;
    AppendOutcome outcome =
        replica.log.appendAsLeader(
            bytes, position, length, replica.state.leaderEpoch(), origin, produceVersion);
    replica.appender = null;
    answer.error = outcome.match(this, answer);
    noteStorageRefusal(bytes, position, length, origin, answer.error);
    if (answer.opening == null) {
      replica.traffic.onProduce(origin, answer.error);
    }
  }

  /// The disk may recover before the producer's next batch, which must not overtake this one.
  private void noteStorageRefusal(
      ByteBuffer bytes, int position, int length, AppendOrigin origin, Errors error) {
    if (error == Errors.KAFKA_STORAGE_ERROR
        && origin.isClient()
        && replica.leaderEvenIfStalled() instanceof LeaderReplica leader) {
      leader.refusedProducers().add(bytes, position, length, replica.host.nanos());
    }
  }

  @Override
  public Errors onAppended(AppendOutcome.Appended appended, AppendAnswer answer) {
    answer.baseOffset = appended.firstOffset();
    answer.lastOffset = appended.lastOffset();
    answer.logAppendTimeMs = appended.logAppendTimeMs();
    answer.logStartOffset = appended.logStartOffset();
    answer.waitNanos = replica.log.pace().waitNanos();
    replica.traffic.recordsIn += appended.lastOffset() - appended.firstOffset() + 1;
    replica.traffic.bytesIn += answer.length;
    replica.effects.onAppend(replica);
    if (appended.flushDue()) {
      replica.effects.flush();
    }
    replica.advance(replica.effects);
    answer.awaitOffset = offsetToAwait(appended.lastOffset() + 1, answer.requiredAcks);
    return Errors.NONE;
  }

  @Override
  public Errors onDuplicate(AppendOutcome.Duplicate duplicate, AppendAnswer answer) {
    answer.logStartOffset = duplicate.logStartOffset();
    answer.awaitOffset = offsetToAwait(duplicate.lastOffset() + 1, answer.requiredAcks);
    if (duplicate.firstOffset() < 0) {
      return Errors.DUPLICATE_SEQUENCE_NUMBER;
    }
    answer.baseOffset = duplicate.firstOffset();
    answer.lastOffset = duplicate.lastOffset();
    answer.logAppendTimeMs = duplicate.logAppendTimeMs();
    return Errors.NONE;
  }

  @Override
  public Errors onRefused(AppendOutcome.Refused refused, AppendAnswer answer) {
    answer.recordErrors = refused.recordErrors();
    answer.opening = refused.opening();
    answer.logStartOffset = replica.log.logStartOffset();
    if (isGap(refused.error()) && !knowsAllBefore()) {
      return Errors.NOT_LEADER_OR_FOLLOWER;
    }
    answer.message = refused.message();
    return refused.error();
  }

  @Override
  public Errors onFailed(AppendOutcome.Failed failed, AppendAnswer answer) {
    answer.message = failed.cause().getMessage();
    replica.effects.failDisk(failed.cause());
    return Errors.KAFKA_STORAGE_ERROR;
  }

  Verification beginVerification(
      long producerId, short epoch, int firstSequence, boolean bumps, Object token) {
    Errors refusal = checkLink(producerId);
    if (refusal != Errors.NONE) {
      return Verification.refused(refusal);
    }
    synchronized (replica) {
      Errors error = replica.leaderError();
      if (error != Errors.NONE) {
        return Verification.refused(error);
      }
      ProducerStates producers = replica.log.producers();
      return epoch < producers.epochOf(producerId)
          ? Verification.refused(Errors.INVALID_PRODUCER_EPOCH)
          : new Verification(
              Errors.NONE,
              producers.beginVerification(producerId, epoch, firstSequence, bumps, token));
    }
  }

  private Errors checkLink(long producerId) {
    Effects effects;
    Errors error;
    synchronized (replica) {
      LinkedTopic linked = replica.linked;
      if (linked == null || !replica.isLeading()) {
        return Errors.NONE;
      }
      effects = replica.begin();
      error = new LinkedAppends(replica, linked).beforeTransaction(producerId);
      effects.end(replica);
    }
    effects.run(partition, replica);
    return error;
  }

  void confirm(long producerId, Object token) {
    synchronized (replica) {
      replica.log.producers().confirm(producerId, token);
    }
  }

  private boolean mustWaitForReplicas(ByteBuffer bytes, int position, int length) {
    LeaderReplica leader = replica.leader();
    if (leader == null) {
      return false;
    }
    if (replica.underMinInSync() || leader.isCutOff()) {
      leader.refusedProducers().add(bytes, position, length, replica.host.nanos());
      return true;
    }
    return !leader.refusedProducers().isEmpty()
        && leader.refusedProducers().isAheadOf(bytes, position, length, replica.host.nanos());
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
        && !leader.unknownProducers().repeats(bytes, position, length, replica.host.nanos());
  }

  private boolean beginsInTheMiddle(ByteBuffer bytes, int position, int length) {
    return RefusedProducers.isIdempotent(bytes, position, length)
        && BatchHeader.baseSequence(bytes, position) > 0
        && replica.log.producers().epochOf(BatchHeader.producerId(bytes, position)) < 0;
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
    return replica.host.hasCurrentMetadata() && leader != null && !leader.isNew();
  }

  private String notEnoughReplicas() {
    if (!replica.racks.isMet(replica.state)) {
      return "The in-sync replicas of "
          + replica.id.topicPartition()
          + " are in "
          + replica.racks.inSync(replica.state)
          + " region(s) by broker.rack, and min.insync.racks requires "
          + replica.racks.required(replica.state);
    }
    if (replica.leader() instanceof LeaderReplica leader && leader.isCutOff()) {
      return "This broker has lost contact with the controller and with an in-sync replica";
    }
    return replica.underMinInSync()
        ? "The size of the current ISR ("
            + replica.state.isr().length
            + ") is insufficient to satisfy the min.isr requirement of "
            + replica.effectiveMinInSyncReplicas()
            + " for partition "
            + replica.id.topicPartition()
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
    return waits ? endOffset : AppendAnswer.ACKED;
  }

  @Nullable Errors await(
      int leaderEpoch, long endOffset, boolean all, AckWaiter waiter, int ticket) {
    synchronized (replica) {
      Errors error = replica.leaderError();
      if (error != Errors.NONE) {
        return error;
      }
      if (!replica.hasLedSince(leaderEpoch)) {
        return Errors.NOT_LEADER_OR_FOLLOWER;
      }
      long reached = all ? replica.highWatermark() : replica.acknowledgedEnd();
      if (reached >= endOffset) {
        return (all && replica.underMinInSync()) || replica.linkLimits.lacksLease()
            ? Errors.NOT_ENOUGH_REPLICAS_AFTER_APPEND
            : Errors.NONE;
      }
      replica.acks.add(endOffset, all, waiter, ticket);
      return null;
    }
  }
}
