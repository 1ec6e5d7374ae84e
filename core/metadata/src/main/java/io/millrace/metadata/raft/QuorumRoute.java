package io.millrace.metadata.raft;

import io.millrace.peer.Peers;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.raft.RaftMessage;
import org.apache.kafka.raft.RaftResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The controller listener by which the raft client reaches its peers: the first of
/// `controller.listener.names` for which it has their addresses.
///
/// Those addresses stand in the metadata log, and a node's log may be older than its first
/// listener. Kafka 4.4.0 knows the first listener only, and stops with "Unknown endpoint".
///
/// Owned by the loop `raft`.
final class QuorumRoute {

  private static final Logger LOG = LoggerFactory.getLogger(QuorumRoute.class);

  /// A listener, and the way to it.
  private record Way(ListenerName listener, Peers peers) {}

  private final List<Way> ways;

  /// By which way each address was asked.
  private final Map<Node, Way> asked = new HashMap<>();

  private Way chosen;

  /// Another than [#chosen] while the client handles an answer that came by it.
  private Way current;

  /// @param controllers in the order of `controller.listener.names`
  QuorumRoute(List<Peers> controllers) {
    ways =
        controllers.stream()
            .map(peers -> new Way(ListenerName.normalised(peers.listener()), peers))
            .toList();
    chosen = ways.getFirst();
    current = chosen;
  }

  /// The way that the configuration prefers. Any thread.
  Peers preferred() {
    return ways.getFirst().peers();
  }

  /// Its listener. Any thread.
  ListenerName preferredListener() {
    return ways.getFirst().listener();
  }

  /// The listener of every address that the client looks up or learns now.
  ListenerName listener() {
    return current.listener();
  }

  /// Chooses the listener for the client's next requests.
  ///
  /// @param reachesPeers whether the client has that listener's address of all that it may ask
  void choose(Predicate<ListenerName> reachesPeers) {
    if (ways.size() == 1) {
      return;
    }
    Way best =
        ways.stream()
            .filter(way -> reachesPeers.test(way.listener()))
            .findFirst()
            .orElse(ways.getFirst());
    if (!best.equals(chosen)) {
      LOG.info(
          "This node now reaches the quorum by {} instead of {}. It takes the first of"
              + " controller.listener.names that it knows of the other controllers.",
          best.listener().value(),
          chosen.listener().value());
    }
    chosen = best;
    current = best;
  }

  /// The way for a request. A bootstrap server has a negative id, and the preferred listener.
  Peers to(Node destination) {
    Way way = destination.id() < 0 ? ways.getFirst() : current;
    asked.put(destination, way);
    return way.peers();
  }

  /// The client takes a message. A leader's address in an answer is of the listener that was asked.
  void onMessage(RaftMessage message) {
    current =
        message instanceof RaftResponse.Inbound answer
            ? asked.getOrDefault(answer.source(), chosen)
            : chosen;
  }
}
