package io.millrace.server.clock;

import io.millrace.admin.health.QuorumView;
import io.millrace.peer.PeerConnection;
import io.millrace.peer.PeerObserver;
import io.millrace.peer.PeerRequest;
import io.millrace.peer.Peers;
import io.millrace.peer.ResponseHandler;
import io.millrace.runtime.EventLoop;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.DescribeQuorumRequest;

/// Reads the clocks of other nodes on one listener. Confined to its loop.
final class ClockProbe {
  private static final int TIMEOUT_MS = 10_000;

  sealed interface Reading {
    record Origin(long ms) implements Reading {}

    /// The node runs Kafka or an earlier release.
    record Unsupported() implements Reading {}

    record Failed() implements Reading {}
  }

  private final Peers peers;
  private final EventLoop loop;
  private final VerifiedClock clock;
  private final Map<Node, PeerConnection> connections = new LinkedHashMap<>();

  ClockProbe(Peers peers, EventLoop loop, VerifiedClock clock) {
    this.peers = peers;
    this.loop = loop;
    this.clock = clock;
  }

  String listener() {
    return peers.listener();
  }

  /// @param leadsQuorum a leader without [ClockTag] reveals its time in DescribeQuorum
  void read(Node node, boolean leadsQuorum, Consumer<Reading> then) {
    PeerConnection connection =
        connections.computeIfAbsent(
            node,
            _ ->
                peers.connection(
                    node.host(),
                    node.port(),
                    loop,
                    "clock-check",
                    TIMEOUT_MS,
                    1,
                    PeerObserver.NONE));
    send(
        connection,
        ClockTag.request(clock),
        ClockTag::timeMs,
        reading -> {
          if (leadsQuorum && reading instanceof Reading.Unsupported) {
            var request =
                DescribeQuorumRequest.singletonRequest(Topic.CLUSTER_METADATA_TOPIC_PARTITION);
            send(connection, PeerRequest.of(request), ClockProbe::leaderTimeMs, then);
          } else {
            then.accept(reading);
          }
        });
  }

  private void send(
      PeerConnection connection,
      PeerRequest request,
      Function<ApiMessage, OptionalLong> time,
      Consumer<Reading> then) {
    long sentMs = clock.monotonicMs();
    connection.send(
        request,
        TIMEOUT_MS,
        ResponseHandler.parsed(
            request.api(),
            response -> then.accept(reading(time.apply(response), sentMs)),
            _ -> then.accept(new Reading.Failed())));
  }

  private Reading reading(OptionalLong timeMs, long sentMs) {
    long nowMs = clock.monotonicMs();
    if (nowMs - sentMs > TIMEOUT_MS) {
      // This process was paused, and the response is stale.
      return new Reading.Failed();
    }
    return timeMs.isPresent()
        ? new Reading.Origin(timeMs.getAsLong() - nowMs)
        : new Reading.Unsupported();
  }

  private static OptionalLong leaderTimeMs(ApiMessage response) {
    return ((DescribeQuorumResponseData) response)
        .topics().stream()
            .flatMap(topic -> topic.partitions().stream())
            .mapToLong(quorum -> QuorumView.of(quorum, 0, 0).leaderTimeMs())
            .filter(ms -> ms >= 0)
            .findFirst();
  }

  /// Closes the connections to all other nodes.
  void retain(List<Node> nodes) {
    for (Node node : List.copyOf(connections.keySet())) {
      if (!nodes.contains(node) && connections.remove(node) instanceof PeerConnection unused) {
        unused.close();
      }
    }
  }
}
