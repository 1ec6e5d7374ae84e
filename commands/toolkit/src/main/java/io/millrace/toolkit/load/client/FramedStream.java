package io.millrace.toolkit.load.client;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.util.function.Consumer;
import org.apache.kafka.common.network.TransportLayer;

/// Size-prefixed frames on a non-blocking transport. It uses its loop's buffers, and keeps only
/// what a read or write leaves incomplete.
final class FramedStream {
  private static final ByteBuffer EMPTY = ByteBuffer.allocate(0).asReadOnlyBuffer();

  private final TransportLayer transport;
  private ByteBuffer unread = EMPTY;
  private ByteBuffer unwritten = ByteBuffer.allocate(0);
  private boolean isBlocked;

  FramedStream(TransportLayer transport) {
    this.transport = transport;
  }

  /// Whether an earlier write is incomplete.
  boolean isBlocked() {
    return isBlocked;
  }

  void write(ByteBuffer frames) throws IOException {
    transport.write(frames);
    if (frames.hasRemaining()) {
      unwritten = keep(frames, unwritten);
    }
    updateInterest();
  }

  void onWritable() throws IOException {
    transport.write(unwritten);
    updateInterest();
  }

  private void updateInterest() {
    boolean blocked = unwritten.hasRemaining() || transport.hasPendingWrites();
    if (blocked != isBlocked) {
      isBlocked = blocked;
      transport
          .selectionKey()
          .interestOps(SelectionKey.OP_READ | (blocked ? SelectionKey.OP_WRITE : 0));
    }
  }

  /// Passes each complete frame, without its size, between the position and limit of `in`.
  void read(ByteBuffer in, Consumer<ByteBuffer> receiver) throws IOException {
    do {
      in.clear();
      if (unread.hasRemaining()) {
        in.put(unread);
      }
      if (transport.read(in) < 0) {
        throw new EOFException("the broker closed the connection");
      }
      int end = in.flip().limit();
      while (in.remaining() >= Integer.BYTES) {
        int size = in.getInt(in.position());
        if (size < Integer.BYTES || size > in.capacity() - Integer.BYTES) {
          throw new IOException("a response of " + size + " bytes; check security.protocol");
        }
        int next = in.position() + Integer.BYTES + size;
        if (next > end) {
          break;
        }
        receiver.accept(in.position(next - size).limit(next));
        in.limit(end).position(next);
      }
      if (in.hasRemaining()) {
        unread = keep(in, unread);
      }
    } while (transport.hasBytesBuffered());
  }

  private static ByteBuffer keep(ByteBuffer rest, ByteBuffer storage) {
    ByteBuffer kept =
        storage.capacity() >= rest.remaining()
            ? storage.clear()
            : ByteBuffer.allocate(rest.remaining() + rest.remaining() / 4);
    return kept.put(rest).flip();
  }
}
