/// A node, assembled and started: its listeners, its request path, its APIs and all modules below.
///
/// | package | what lives there |
/// |---|---|
/// | `config` | `server.properties`, and what the cluster changes of it |
/// | `request` | the path of a request, from the connection to its handler and back |
/// | `api` | one handler class for each API |
/// | `security` | who a client is, and what it may do |
/// | `audit` | the audit log |
/// | `quota` | client quotas |
/// | `limits` | what a single request may make the node allocate or compute |
/// | `hot` | which partitions get more than their share, and by which keys |
/// | `metrics` | metric sources |
/// | `http` | `/metrics`, `/livez`, `/readyz` |
/// | `fuzz` | malformed requests for tests |
///
/// [io.millrace.server.NodeAssembly] is deterministic: it takes a world and never waits, so that
/// the simulator starts the same node. [io.millrace.server.Node] runs it in a process, with the
/// real world. [io.millrace.server.ImageRoute] says in which order the parts of a node learn of new
/// metadata.
@NullMarked
package io.millrace.server;

import org.jspecify.annotations.NullMarked;
