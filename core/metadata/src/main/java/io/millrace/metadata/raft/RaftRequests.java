package io.millrace.metadata.raft;

import io.millrace.metadata.identity.PeerState;
import io.millrace.runtime.EventLoop;
import java.util.function.Consumer;
import org.apache.kafka.common.message.BeginQuorumEpochRequestData;
import org.apache.kafka.common.message.EndQuorumEpochRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.message.VoteRequestData;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/// Routes the quorum's requests to the Raft client. [Succession] and [LeaderPulse] may respond in
/// its place.
record RaftRequests(
    EventLoop loop,
    String clusterId,
    RaftPump pump,
    RaftInbox inbox,
    Succession succession,
    LeaderPulse pulse,
    PeerVerifier verifier,
    RaftChannel channel) {

  void handle(
      ListenerName listener,
      RequestHeaderData header,
      ApiMessage request,
      Consumer<ApiMessage> onResponse) {
    if (!RequestForm.isSound(request)) {
      onResponse.accept(RaftGate.errorResponse(request, Errors.INVALID_REQUEST));
      return;
    }
    Consumer<ApiMessage> onAnswer =
        request instanceof FetchRequestData fetch
            ? pulse.watch(listener, header.requestApiVersion(), fetch, onResponse)
            : onResponse;
    Consumer<ApiMessage> withState =
        response -> {
          if (PeerState.in(request) != null) {
            verifier.attachState(response);
          }
          onAnswer.accept(response);
        };
    // On the loop, so that the response is completed there too.
    Runnable toClient = () -> inbox.deliver(listener, header, request, withState);
    // No switch over the kinds, which costs the first election of a process (decision 10).
    if (request instanceof VoteRequestData vote
        && clusterId.equals(vote.clusterId())
        && Succession.isPreVote(vote)) {
      loop.execute(() -> {
        if (pump.isRunning()) {
          succession.onPreVote(vote, header.requestApiVersion(), onResponse::accept, toClient);
        } else {
          toClient.run();
        }
      });
    } else if (request instanceof EndQuorumEpochRequestData resignation) {
      loop.execute(() -> {
        toClient.run();
        if (pump.isRunning()) {
          succession.onLeaderGone(resignation);
        }
      });
    } else if (request instanceof BeginQuorumEpochRequestData) {
      loop.execute(() -> {
        toClient.run();
        // After the poll in which the client learns of the leader.
        loop.execute(channel::retryNow);
      });
    } else {
      loop.execute(toClient);
    }
  }
}
