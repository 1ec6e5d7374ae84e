/// Connections to other nodes: raft, the way to the active controller, transaction coordinators and
/// the followers' fetchers are built on them. [io.millrace.peer.Peers] opens each
/// [io.millrace.peer.PeerConnection], to one listener and on one loop.
///
/// A connection knows only Kafka's framing, headers and ApiVersions, and retries nothing. Code
/// outside the data path uses [io.millrace.peer.BrokerClient], which finds leaders, retries on
/// request, and completes on the caller's loop.
@NullMarked
package io.millrace.peer;

import org.jspecify.annotations.NullMarked;
