/// Connections to other nodes: raft, the way to the active controller, transaction coordinators and
/// the followers' fetchers are built on them. [io.millrace.metadata.peer.Peers] opens each
/// [io.millrace.metadata.peer.PeerConnection], to one listener and on one loop.
///
/// A connection knows only Kafka's framing, headers and ApiVersions, and retries nothing. Code
/// outside the data path uses [io.millrace.metadata.peer.BrokerClient], which finds leaders,
/// retries on request, and completes on the caller's loop.
@NullMarked
package io.millrace.metadata.peer;

import org.jspecify.annotations.NullMarked;
