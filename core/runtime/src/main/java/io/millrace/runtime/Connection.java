package io.millrace.runtime;

import io.millrace.runtime.scheduling.WorkClass;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/// One stream socket. Belongs to its loop: only [#loop] may be called from elsewhere.
///
/// Sending: bytes are encoded straight into the connection's output ([#reserve], [#commit]), file
/// slices are queued between them, and [#flush] sends what has gathered with as few system calls as
/// it can. Nothing blocks: what the kernel does not take stays queued and counts in [#queuedBytes].
public interface Connection {

  /// Bytes in the output above which the owner had better stop producing more. Once it was passed,
  /// [ConnectionHandler#onWritable] comes when less than half of it is left.
  long HIGH_MARK = 1 << 20;

  /// A cached part of a file up to this size is read into the buffer with the bytes around it: one
  /// send instead of a send, a `sendfile` and another send. Copying costs less than one of them.
  int COPIED_BYTES = 16 * 1024;

  EventLoop loop();

  InetSocketAddress remote();

  InetSocketAddress local();

  /// The TLS session, with the peer's certificate if it has shown one; null where the connection is
  /// not encrypted. Complete from the first [ConnectionHandler#onReceive] on.
  default @Nullable SSLSession tls() {
    return null;
  }

  /// Room for `bytes` bytes at the end of the output: a buffer with exactly that many remaining,
  /// valid until the next call on this connection.
  ByteBuffer reserve(int bytes);

  /// The most that a response should [#reserve] now: [#HIGH_MARK], or less if memory is short.
  default long maxDirectBytes() {
    return HIGH_MARK;
  }

  /// Like [#reserve], but on the heap, which the caller accounts for.
  default ByteBuffer reserveOnHeap(int bytes) {
    return reserve(bytes);
  }

  /// Queues the reserved bytes, up to the reserved buffer's position.
  void commit();

  /// Queues a part of a file, and takes over one reference to it. The parameters are those of a
  /// [FileSlice]. Small parts are copied, and others are sent by `sendfile`.
  void write(DiskFile file, long position, int length, boolean recent);

  default void write(FileSlice slice) {
    write(slice.file(), slice.position(), slice.length(), slice.recent());
  }

  /// Starts sending what is queued.
  void flush();

  /// Starts sending at the end of a read, then runs `after`. A few bytes may wait for those of
  /// other connections that are readable now. [#close] drops them like any others, so flush before
  /// it.
  default void flushSoon(Runnable after) {
    flush();
    after.run();
  }

  /// Bytes queued, file slices included, that the kernel has not taken.
  long queuedBytes();

  /// Direct memory that this connection holds, for what nobody has handled of what it received, and
  /// for what its peer has not taken. Parts of files take none; what was reserved in one piece of
  /// more than [#HIGH_MARK] waits on the heap.
  default long heldBytes() {
    return queuedBytes();
  }

  /// Stops offering bytes to the handler, and starts again. The receive buffer does not grow
  /// meanwhile, so TCP slows the peer down. Idempotent. After `setReading(true)`, bytes that are
  /// already in the receive buffer are offered to the handler again in a later step.
  void setReading(boolean reading);

  /// Like `setReading(true)`, but offers the buffered bytes in this step. Not for use within a call
  /// of the handler.
  default void resumeNow() {
    setReading(true);
  }

  /// Selects the share of the loop in which older records are sent.
  default void scheduleBacklogAs(WorkClass workClass, Application application) {}

  /// Closes; what is queued is dropped. The handler's `onClose` follows in a later step.
  /// Idempotent.
  void close();
}
