package io.millrace.management;

import io.millrace.admin.health.ObserverControllers;
import io.millrace.admin.health.QuorumStatus;
import io.millrace.admin.health.QuorumView;
import io.millrace.admin.health.VoterRacks;
import io.millrace.network.request.ErrorResponses;
import io.millrace.runtime.Clock;
import io.millrace.runtime.EventLoop;
import io.millrace.security.Caller;
import io.millrace.spi.management.Deadlines;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeQuorumRequest;

/// Asks the active controller for the state of the quorum. Thread-safe.
///
/// @param lostLeader whether this node's Raft client has lost contact with the quorum's leader
public record QuorumProbe(
    LocalApis apis,
    BooleanSupplier lostLeader,
    Function<QuorumView, CompletableFuture<VoterRacks>> racks,
    Function<QuorumView, CompletableFuture<ObserverControllers>> observers,
    Clock clock,
    EventLoop loop) {

  private static final int TIMEOUT_MS = 4_000;

  /// Never fails.
  public CompletableFuture<QuorumStatus> status(Caller caller) {
    if (lostLeader.getAsBoolean()) {
      return CompletableFuture.completedFuture(new QuorumStatus.NoLeader());
    }
    long sentMs = clock.wallMs();
    var request = DescribeQuorumRequest.singletonRequest(Topic.CLUSTER_METADATA_TOPIC_PARTITION);
    return Deadlines.run(
            loop, TIMEOUT_MS, () -> apis.call(caller.asking(ApiKeys.DESCRIBE_QUORUM), request))
        .thenCompose(response -> active((DescribeQuorumResponseData) response, sentMs))
        .exceptionally(failure ->
            lostLeader.getAsBoolean()
                ? new QuorumStatus.NoLeader()
                : new QuorumStatus.Unknown(
                    String.valueOf(ErrorResponses.unwrap(failure).getMessage())));
  }

  private CompletableFuture<QuorumStatus> active(DescribeQuorumResponseData response, long sentMs) {
    Errors.forCode(response.errorCode()).maybeThrow();
    var quorum = response.topics().getFirst().partitions().getFirst();
    Errors.forCode(quorum.errorCode()).maybeThrow();
    QuorumView view = QuorumView.of(quorum, sentMs, clock.wallMs());
    return racks
        .apply(view)
        .thenCombine(
            observers.apply(view),
            (found, controllers) -> new QuorumStatus.Active(view, found, controllers));
  }
}
