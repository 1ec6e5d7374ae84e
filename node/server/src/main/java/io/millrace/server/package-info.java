/// A node, assembled and started: its listeners, its request path, its APIs and all modules below.
///
/// | package | what lives there |
/// |---|---|
/// | `api` | one handler class for each API |
/// | `http` | `/metrics`, `/livez`, `/readyz` |
///
/// [io.millrace.server.NodeAssembly] is deterministic: it takes a world and never waits, so that
/// the simulator starts the same node. [io.millrace.server.Node] runs it in a process, with the
/// real world. [io.millrace.server.ImageRoute] says in which order the parts of a node learn of new
/// metadata.
@NullMarked
package io.millrace.server;

import org.jspecify.annotations.NullMarked;
