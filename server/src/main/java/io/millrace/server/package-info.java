/// A node, assembled and started: its listeners, its request path, its APIs and all modules below.
///
/// | package | what lives there |
/// |---|---|
/// | `config` | `server.properties`, and what the cluster changes of it |
/// | `api` | one handler class for each API |
/// | `feature` | optional features, and how they register |
/// | `management` | the operations of the management API |
/// | `audit` | the audit log |
/// | `hot` | which partitions get more than their share, and by which keys |
/// | `metrics` | metric sources |
/// | `http` | `/metrics`, `/livez`, `/readyz` |
///
/// [io.millrace.server.NodeAssembly] is deterministic: it takes a world and never waits, so that
/// the simulator starts the same node. [io.millrace.server.Node] runs it in a process, with the
/// real world. [io.millrace.server.ImageRoute] says in which order the parts of a node learn of new
/// metadata.
@NullMarked
package io.millrace.server;

import org.jspecify.annotations.NullMarked;
