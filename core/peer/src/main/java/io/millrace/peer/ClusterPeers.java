package io.millrace.peer;

import java.util.List;

/// The ways to other nodes.
///
/// @param quorum to each of `controller.listener.names` that this node can use, in that order
/// @param brokers to `inter.broker.listener.name`
public record ClusterPeers(List<Peers> quorum, Peers brokers) {

  /// To the first of `controller.listener.names`.
  public Peers controllers() {
    return quorum.getFirst();
  }
}
