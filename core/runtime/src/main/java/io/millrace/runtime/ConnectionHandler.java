package io.millrace.runtime;

import org.jspecify.annotations.Nullable;

/// What a connection's owner does with it. All methods are called on the connection's loop.
public interface ConnectionHandler {

  void onOpen(Connection connection);

  /// Whether an outgoing connection should try BoringSSL, which cannot complete a handshake with
  /// every peer. The owner must repeat a failed attempt without it.
  default boolean triesFastTls() {
    return false;
  }

  /// Bytes arrived. Takes what it can from `in.readIndex()` on, moves the read index behind what it
  /// took, and leaves an unfinished frame in place: it will stand at the read index of the next
  /// call, longer, possibly in another buffer. May change the bytes it takes (offsets are set in
  /// place).
  ///
  /// @return the bytes, from the read index on, that the unfinished frame needs in all, or 0 when
  ///   not known yet; the buffer grows to that
  int onReceive(ReceiveBuffer in);

  /// The read is over (several [#onReceive] may have come): the moment to flush what was answered.
  void onReceiveComplete();

  /// What was queued has gone down below half of [Connection#HIGH_MARK], after it had passed it. A
  /// paused connection is also told when a smaller backlog has been sent.
  void onWritable();

  /// The peer of an accepted socket sends no more. It has either closed the connection, or shut
  /// down only its output and still reads. Called at most once.
  ///
  /// @return true to keep the connection until all received bytes are handled, and all output has
  ///   left
  default boolean keepsOpenAfterInput() {
    return false;
  }

  /// Whether the handler will still write and flush, even if it receives nothing more.
  default boolean hasPendingOutput() {
    return false;
  }

  /// The peer has closed the connection, and some received bytes are not handled yet. Called at
  /// most once.
  ///
  /// @return true to have them offered when reading resumes. Output is discarded from now on, and
  ///   [#onClose] follows once the handler needs more bytes
  default boolean beginDraining() {
    return false;
  }

  /// The connection is gone; nothing is called afterwards, all that was queued has been released.
  ///
  /// @param cause null when either side closed it in order
  void onClose(@Nullable Throwable cause);
}
