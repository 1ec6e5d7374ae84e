/// Connections of clients: requests are cut out of the bytes that arrive, go to their handlers, and
/// are answered in order.
///
/// [WireConnection] is one connection, on one loop. Each other class has one job of it:
///
/// | class | job |
/// |---|---|
/// | [Admission] | the limits on connections let it in |
/// | [RequestReader] | bytes become requests |
/// | [ClientAccount] | the application that is charged |
/// | [ConnectionTurns] | on a busy loop, a request waits for its application's turn |
/// | [Dispatcher] | a request is decoded and goes to the handler that [ApiTable] names |
/// | [ResponseQueue] | responses leave in the order of their requests |
/// | [ReadPauses] | when nothing is read, and for what [Pause] |
/// | [Throttle] | the client waits for its quotas |
///
/// [RequestPath] is what all connections of a node share, [LoopContext] what those of one loop do.
///
/// **Memory.** What clients cause is bounded before it is allocated
/// ([io.millrace.network.request.memory]): requests while they arrive and while they are decoded,
/// and responses until they are read. Small ones ask nobody. The classes, from the outside in:
/// [WireConnection], [ConnectionMemory] for one connection, [MemoryWatch] for one loop,
/// [io.millrace.network.request.memory.MemoryShare] for the node.
@NullMarked
package io.millrace.network.request.connection;

import org.jspecify.annotations.NullMarked;
