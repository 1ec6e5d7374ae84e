package io.millrace.linking.partition;

import io.millrace.log.append.AppendOrigin;
import io.millrace.log.format.BatchHeader;
import io.millrace.metadata.link.LinkedTopic;
import io.millrace.metadata.link.LinkedTopic.Mode;
import io.millrace.replication.policy.AppendRules;
import io.millrace.replication.policy.GuardedReplica;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Decides on the appends of clients and coordinators in a linked cluster.
record LinkedAppends(LinkLimits limits) implements AppendRules {

  private static final Refusal NO_LEASE =
      new Refusal(
          Errors.NOT_ENOUGH_REPLICAS,
          "This cluster does not hold the lease of the topic's cluster link");

  private static final Refusal NOTHING_TO_END = new Refusal(Errors.NONE, null);

  @Override
  public @Nullable Refusal fence(GuardedReplica replica, AppendOrigin origin) {
    return limits.lacksLease(replica) ? NO_LEASE : null;
  }

  @Override
  public boolean mayAcknowledge(GuardedReplica replica) {
    return !limits.lacksLease(replica);
  }

  @Override
  public Errors beforeTransaction(GuardedReplica replica, long producerId) {
    Errors error = limits.writeError(replica);
    return error == Errors.NONE && limits.isPromoted(replica)
        ? new PromotedProducers(replica, limits).beforeTransaction(producerId)
        : error;
  }

  @Override
  public @Nullable Refusal beforeAppend(
      GuardedReplica replica, ByteBuffer bytes, int position, int length, AppendOrigin origin) {
    Errors error = limits.writeError(replica);
    if (error != Errors.NONE) {
      return origin.isClient()
          ? refuseClient(replica, bytes, position, length, error)
          : refuseMarker(replica);
    }
    if (limits.isPromoted(replica)) {
      error = new PromotedProducers(replica, limits).beforeAppend(bytes, position, length);
    } else if (origin.isClient() && limits.constraints().clusterIsLinked()) {
      // Another cluster's producer with the same id would be taken for a retry.
      error = new PromotedProducers(replica, limits).refuseFalseDuplicate(bytes, position, length);
    }
    return error == Errors.NONE ? null : new Refusal(error, null);
  }

  /// A marker with nothing to end succeeds without an append, or its coordinator would hang.
  private @Nullable Refusal refuseMarker(GuardedReplica replica) {
    return !limits.isMirror() && replica.log().producers().firstUnstableOffset() >= 0
        ? null
        : NOTHING_TO_END;
  }

  private Refusal refuseClient(
      GuardedReplica replica, ByteBuffer bytes, int position, int length, Errors error) {
    if (!(limits.topic() instanceof LinkedTopic topic) || topic.mode() == Mode.WRITABLE) {
      return new Refusal(error, null);
    }
    boolean transactional =
        length >= BatchHeader.SIZE && BatchHeader.isTransactional(bytes, position);
    Errors refusal = decideRefusal(topic, transactional);
    if (topic.mode() == Mode.FENCED && !transactional) {
      // A cancelled switch reopens the partition in the same leader epoch.
      replica.awaitRetry(bytes, position, length);
    }
    return new Refusal(
        refusal,
        "The topic is read-only in this cluster because of the cluster link '"
            + topic.link()
            + "'. Write to the primary cluster");
  }

  /// A retry could succeed when the topic returns, after the other cluster has done the same work,
  /// and a batch does not show when its producer first sent it. So a cluster that gives up a topic
  /// lets producers retry only while the switch may be cancelled, and transactions not at all.
  static Errors decideRefusal(LinkedTopic topic, boolean transactional) {
    if (topic.isMirror() && topic.switching()) {
      return Errors.NOT_ENOUGH_REPLICAS;
    }
    if (topic.isMirror() && !topic.isFormerPrimary()) {
      return Errors.POLICY_VIOLATION;
    }
    if (transactional) {
      return Errors.TRANSACTION_ABORTABLE;
    }
    return topic.isMirror() ? Errors.POLICY_VIOLATION : Errors.NOT_ENOUGH_REPLICAS;
  }

  /// Repeated on each tick, because a full disk can refuse the markers.
  @Override
  public void onLeaderTick(GuardedReplica replica) {
    if (limits.isPromoted(replica) && replica.log().producers().firstUnstableOffset() >= 0) {
      new PromotedProducers(replica, limits).endMirroredTransactions();
    }
  }
}
