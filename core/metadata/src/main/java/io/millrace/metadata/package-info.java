/// A node's share of the control plane, assembled: Kafka's KRaft client and `QuorumController`,
/// hosted on our log, network and clock.
///
/// | package | what lives there |
/// |---|---|
/// | `raft` | the quorum's log and elections |
/// | `controller` | Kafka's controller, and the way to the active one |
/// | `image` | the cluster's metadata for the other parts of the node |
/// | `table` | Millrace's own tables in the metadata log |
/// | `link` | the rows of cluster links that the core reads, and atomic updates |
/// | `broker` | this broker's registration and heartbeats |
/// | `evidence` | dead nodes are noticed before their sessions end |
/// | `config` | settings, addresses and identity of this node |
/// | `format`, `stored` | data directories: made, checked and read |
///
/// [io.millrace.metadata.QuorumNode] is the entrance. The modules above see the immutable image,
/// the controller's calls and the broker's lifecycle.
///
/// Three threads of control: the loop `raft` (its flush blocks), the controller's own queue, and
/// the loop `metadata`, on which images are built and listeners called. The broker's lifecycle
/// lives on a connection loop, because its heartbeats must not wait for a disk.
///
/// Calls only `runtime`, `log` and `peer`. Control-plane style: immutable records, sealed outcomes,
/// one loop for each piece of state.
@NullMarked
package io.millrace.metadata;

import org.jspecify.annotations.NullMarked;
