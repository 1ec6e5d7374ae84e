/// The real world: Netty's event loops and sockets, NIO's files, the kernel.
///
/// **Loops.** [RealWorld] runs a few [NettyLoop]s (native epoll on Linux, NIO elsewhere). A
/// connection lives on one of them for good: bytes are received, answered and sent there, without a
/// handoff to any other thread. A [ThreadLoop] is for the few parts that block by nature.
///
/// **Receiving.** A read goes straight into a 256 KiB buffer that belongs to the loop and is lent
/// to the connection ([ReceiveMemory], [LoopMemory]): a frame that is not complete stays where it
/// is and the next read continues behind it, so that bulk data is never copied on its way from the
/// socket to the file. Netty's usual cumulators copy split frames, which costs a quarter more CPU.
/// A connection with nothing unfinished holds no buffer at all. A long frame moves to larger memory
/// as it arrives, each time to at most four times of what has come. A few buffers of 1 MiB are kept
/// for peers that send such frames.
///
/// **Sending.** Answers are encoded into the connection's output buffer and leave with one send a
/// read burst; file slices leave by `sendfile` ([Output], [BacklogTurn]). The output hands Netty
/// about a megabyte at a time and keeps the rest itself, so that residency is judged right before
/// sending and a slow reader costs queue entries, not buffers.
///
/// May use Netty, NIO, threads and the native linker; nobody but the shells that assemble a node
/// names this package.
@NullMarked
package io.millrace.runtime.real;

import org.jspecify.annotations.NullMarked;
