/// Connections of clients: requests are cut out of the bytes that arrive, go to their handlers, and
/// are answered in order.
///
/// [WireConnection] is one connection. None of its parts depends on it:
///
/// | class | decides |
/// |---|---|
/// | [Admission], [Authenticator] | whether the connection is let in, and who its client is |
/// | [RequestIntake] | the next step of the request at the front of the buffer |
/// | [RequestReader] | whether the buffer begins with a whole request of a valid size |
/// | [ClientAccount] | the application that is charged |
/// | [ConnectionMemory] | whether there is memory for a request or response |
/// | [Throttle] | how long the client waits for its quotas |
/// | [ConnectionTurns] | whether a request waits for its application's turn on a busy loop |
/// | [ReadPauses] | from those three, whether the connection is read |
/// | [Dispatcher] | the handler in the [ApiTable], which it calls |
/// | [ResponseQueue] | the next response, which it completes and encodes |
///
/// A handler sees the connection as a [RequestChannel], and returns a [Progress]: done, yield or
/// wait.
///
/// [LoopContext] and [NodeContext] hold what the connections of a loop and of a node share.
/// [LoopConnections] and [RequestPath] operate on all of those connections.
///
/// **Memory.** What clients cause is bounded before it is allocated
/// ([io.millrace.network.request.memory]): requests while they arrive and while they are decoded,
/// and responses until they are read. Small ones ask nobody. The classes, from the outside in:
/// [WireConnection], [ConnectionMemory] for one connection, [LoopMemory] for one loop,
/// [io.millrace.network.request.memory.MemoryShare] for the node.
///
/// **A request waits in its receive buffer,** so the queues are bounded by the connections. Its
/// socket leaves the poll set only when that buffer is full. Large Produce requests run on credit
/// instead, and their connection is not read until a turn has paid for them. A closed connection's
/// queued reads are dropped, and its writes handled.
///
/// **Healthy readers do not pay for stalled ones.** A TLS connection whose socket has room borrows
/// a piece of up to 128 KiB beyond the window, which leaves at once. On Linux, a socket queues at
/// most 256 KiB of unsent bytes (`TCP_NOTSENT_LOWAT`), so that stalled readers do not exhaust the
/// host's TCP memory. Without these two rules, a thousand stalled readers slow a healthy one about
/// a hundredfold.
///
/// Produce and Fetch are handled in the receive buffer. Their handlers return a `Progress`, and so
/// does `Answer.tryComplete` for a delayed response:
///
/// | result | the connection |
/// |---|---|
/// | done | consumes the request after a handler, whose response may still wait; encodes the response after `tryComplete` |
/// | yield | calls again in a later turn |
/// | wait | calls again after an event, such as a worker's result, new metadata or an append |
@NullMarked
package io.millrace.network.request.connection;

import org.jspecify.annotations.NullMarked;
