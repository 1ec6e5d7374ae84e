package io.millrace.metadata.raft;

import io.millrace.peer.Patience;
import io.millrace.peer.PeerConnection;
import io.millrace.peer.PeerFailure;
import io.millrace.peer.PeerObserver;
import io.millrace.peer.PeerRequest;
import io.millrace.peer.Peers;
import io.millrace.peer.ResponseHandler;
import io.millrace.peer.RoundTrip;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.PeriodicTask;
import io.millrace.runtime.Timer;
import io.millrace.runtime.World;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.raft.LeaderAndEpoch;
import org.apache.kafka.raft.NetworkChannel;
import org.apache.kafka.raft.RaftClients;
import org.apache.kafka.raft.RaftRequest;
import org.apache.kafka.raft.RaftResponse;

/// The raft client's way to the other voters' controller listeners: one connection an address, made
/// when it is needed and kept. A request that fails in any way gets an error response, which the
/// client takes for a lost packet; it alone retries and backs off.
///
/// A node that knows no leader asks any other for it, and asks again as soon as it has an answer
/// (Kafka 4.4.0: `maybeSendFetchToAnyBootstrap`, for which "I lead not" is a success that needs no
/// back-off). While a quorum has no leader that is a fetch a round trip, for nothing. Such an
/// answer is held back for the client's retry back-off, or until there is reason to believe that
/// there is a leader ([#retryNow]).
///
/// [#send] and [#retryNow] may be called from any thread; everything else happens on one of the
/// world's connection loops, so that the raft loop, which waits for the disk, delays no bytes.
final class RaftChannel implements NetworkChannel {

  /// The client asks a voter one thing at a time.
  private static final int IN_FLIGHT = 1;

  /// No request waits for so long: the client asks somebody else meanwhile, or again.
  private static final int GREETING_TIMEOUT_MS = 5_000;

  private static final int FLEXIBLE_HEADER_VERSION = 2;
  private static final long RECONNECT_MS = 10_000;

  private final QuorumRoute route;
  private final EventLoop loop;
  private final String clientId;
  private final QuorumTimings timings;
  private final long retryNanos;
  private final Predicate<LeaderAndEpoch> isKnown;
  private final OnHeard onHeard;
  private final Consumer<ApiMessage> beforeSend;
  private final ControllerFailures failures;
  private final AtomicInteger correlationIds = new AtomicInteger();
  private final Map<String, PeerConnection> connections = new LinkedHashMap<>();

  /// Answers that are held back.
  private final ArrayDeque<Held> held = new ArrayDeque<>();

  /// Whom this node may have to reach at once.
  private List<Node> voters = List.of();

  private final PeriodicTask reconnects = new PeriodicTask(RECONNECT_MS, this::reconnect);
  private boolean closed;

  private record Held(Runnable toClient, Timer timer) {}

  /// Told of each node that has answered, whatever it said.
  @FunctionalInterface
  interface OnHeard {
    /// @param usualNanos how long its answers usually take
    void heard(int nodeId, long usualNanos);
  }

  /// @param isKnown whether the client believes in that leader already; asked on any thread
  /// @param beforeSend may add tagged fields to a request; called on the sender's thread
  RaftChannel(
      World world,
      QuorumRoute route,
      int nodeId,
      QuorumTimings timings,
      Predicate<LeaderAndEpoch> isKnown,
      ControllerFailures failures,
      Consumer<ApiMessage> beforeSend,
      OnHeard onHeard) {
    this.beforeSend = beforeSend;
    this.failures = failures;
    this.route = route;
    this.loop = world.controlLoop();
    this.clientId = "raft-client-" + nodeId;
    this.timings = timings;
    this.retryNanos = timings.config().retryBackoffMs() * 1_000_000L;
    this.isKnown = isKnown;
    this.onHeard = onHeard;
  }

  @Override
  public int newCorrelationId() {
    return correlationIds.getAndIncrement();
  }

  @Override
  public ListenerName listenerName() {
    return route.listener();
  }

  @Override
  public CompletionStage<RaftResponse.Inbound> send(RaftRequest.Outbound request) {
    beforeSend.accept(request.data());
    CompletableFuture<RaftResponse.Inbound> answer = new CompletableFuture<>();
    Node to = request.destination();
    Peers peers = to == null ? route.preferred() : route.to(to);
    loop.execute(() ->
        sendInLoop(
            request,
            peers,
            response ->
                answer.complete(
                    new RaftResponse.Inbound(
                        request.correlationId(), response, request.destination()))));
    return answer;
  }

  private void sendInLoop(RaftRequest.Outbound request, Peers peers, Consumer<ApiMessage> answer) {
    Node to = request.destination();
    if (closed || to == null) {
      answer.accept(RaftGate.errorResponse(request.data(), Errors.BROKER_NOT_AVAILABLE));
      return;
    }
    PeerConnection peer = connection(peers, to);
    AbstractRequest.Builder<?> builder = RaftClients.requestBuilder(request.data());
    peer.send(
        versioned(builder),
        patience(builder.apiKey()),
        ResponseHandler.parsed(
            builder.apiKey(),
            response -> {
              if (!failures.onResponse(peer.address(), response)) {
                // The client would log every retry as an unexpected error.
                answer.accept(RaftGate.errorResponse(request.data(), Errors.BROKER_NOT_AVAILABLE));
                return;
              }
              tell(to.id(), peer.link());
              Runnable toClient = () -> answer.accept(response);
              if (leadsNowhere(response)) {
                hold(toClient);
              } else {
                toClient.run();
              }
            },
            failure -> {
              failures.onFailure(peer.address(), failure);
              answer.accept(RaftGate.errorResponse(request.data(), error(failure)));
            }));
  }

  /// Old versions of some requests cannot have tagged fields.
  private static PeerRequest versioned(AbstractRequest.Builder<?> builder) {
    return new PeerRequest(
        builder.apiKey(),
        builder.oldestAllowedVersion(),
        builder.latestAllowedVersion(),
        version -> {
          ApiMessage body = builder.build(version).data();
          if (builder.apiKey().requestHeaderVersion(version) < FLEXIBLE_HEADER_VERSION) {
            body.unknownTaggedFields().clear();
          }
          return body;
        });
  }

  /// Connects to the other voters before there is anything to ask, where that takes time: an
  /// election must not wait for it. Any thread.
  void keepReady(List<Node> others) {
    if (route.preferred().takeTimeToConnect()) {
      loop.execute(() -> {
        voters = others;
        if (!closed) {
          reconnect();
          reconnects.start(loop, RECONNECT_MS);
        }
      });
    }
  }

  /// Others close connections that are idle.
  private void reconnect() {
    voters.forEach(voter -> connection(route.preferred(), voter).connect());
  }

  private PeerConnection connection(Peers peers, Node to) {
    return connections.computeIfAbsent(
        Utils.formatAddress(to.host(), to.port()), address -> connection(peers, address, to));
  }

  private PeerConnection connection(Peers peers, String address, Node to) {
    return peers.connection(
        to.host(),
        to.port(),
        loop,
        clientId,
        GREETING_TIMEOUT_MS,
        IN_FLIGHT,
        new PeerObserver() {
          @Override
          public void onConnectFailed(PeerFailure failure) {
            failures.onFailure(address, failure);
          }

          @Override
          public void onDisconnected(PeerFailure failure) {
            failures.onFailure(address, failure);
          }

          @Override
          public void onConnected() {
            // What the greeting took is known before the first vote runs out of time.
            tell(to.id(), Objects.requireNonNull(connections.get(address)).link());
          }
        });
  }

  private void tell(int nodeId, RoundTrip link) {
    onHeard.heard(nodeId, link.usualNanos());
  }

  private Patience patience(ApiKeys api) {
    return new Patience(
        timings.requestTimeoutMs(),
        api == ApiKeys.FETCH ? timings.fetchMaxWaitMs() : 0,
        timings.longestRequestMs());
  }

  /// Whether somebody who was asked for records does not lead, and knows no more than the client.
  private boolean leadsNowhere(ApiMessage response) {
    if (!(response instanceof FetchResponseData fetched) || fetched.responses().size() != 1) {
      return false;
    }
    List<FetchResponseData.PartitionData> partitions = fetched.responses().getFirst().partitions();
    if (partitions.size() != 1
        || partitions.getFirst().errorCode() != Errors.NOT_LEADER_OR_FOLLOWER.code()) {
      return false;
    }
    FetchResponseData.LeaderIdAndEpoch leader = partitions.getFirst().currentLeader();
    return leader.leaderId() < 0
        || isKnown.test(
            new LeaderAndEpoch(OptionalInt.of(leader.leaderId()), leader.leaderEpoch()));
  }

  private void hold(Runnable toClient) {
    held.add(new Held(toClient, loop.schedule(retryNanos, this::letGo)));
  }

  private void letGo() {
    Held first = held.poll();
    if (first != null) {
      first.timer.cancel();
      first.toClient.run();
    }
  }

  /// There may be a leader now: what was held back is answered at once, so that the client can ask
  /// it.
  void retryNow() {
    loop.execute(() -> {
      while (!held.isEmpty()) {
        letGo();
      }
    });
  }

  private static Errors error(PeerFailure failure) {
    // What Kafka's own channel says of any loss: the client expects this one and retries quietly.
    return failure.kind() == PeerFailure.Kind.UNSUPPORTED
        ? Errors.UNSUPPORTED_VERSION
        : Errors.BROKER_NOT_AVAILABLE;
  }

  @Override
  public void close() {
    loop.execute(() -> {
      closed = true;
      reconnects.stop();
      held.forEach(each -> each.timer.cancel());
      held.clear();
      connections.values().forEach(PeerConnection::close);
    });
  }
}
