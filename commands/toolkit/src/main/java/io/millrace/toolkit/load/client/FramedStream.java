package io.millrace.toolkit.load.client;

import io.millrace.runtime.CacheLines;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.util.function.Consumer;
import org.apache.kafka.common.network.TransportLayer;
import org.jspecify.annotations.Nullable;

/// Size-prefixed frames on a non-blocking transport. It uses its loop's buffers until a read or
/// write is incomplete. From then on it reads into a buffer of its own, to avoid copying.
final class FramedStream {
  private static final int MAX_FRAME_BYTES = 64 << 20;
  private static final int SPARE_BYTES = 1_024;

  private final TransportLayer transport;
  private @Nullable ByteBuffer unread;
  private ByteBuffer unwritten = ByteBuffer.allocate(0);
  private boolean isBlocked;

  FramedStream(TransportLayer transport) {
    this.transport = transport;
  }

  /// Whether no frame is partly written or partly read.
  boolean isBetweenFrames() {
    return !isBlocked && (unread == null || unread.position() == 0);
  }

  void write(ByteBuffer frames) throws IOException {
    transport.write(frames);
    if (frames.hasRemaining()) {
      if (unwritten.capacity() < frames.remaining()) {
        unwritten = allocate(frames.remaining());
      }
      unwritten.clear().put(frames).flip();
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
      if (blocked) {
        transport.selectionKey().selector().wakeup(); // The caller may be the pacing thread.
      }
    }
  }

  /// Passes each complete frame, without its size, between the position and limit of a buffer.
  void read(ByteBuffer shared, Consumer<ByteBuffer> receiver) throws IOException {
    do {
      ByteBuffer in = unread == null ? shared.clear() : unread;
      if (transport.read(in) < 0) {
        throw new EOFException("the broker closed the connection");
      }
      int end = in.flip().limit();
      while (in.remaining() >= Integer.BYTES) {
        int size = in.getInt(in.position());
        if (size < Integer.BYTES || size > MAX_FRAME_BYTES) {
          throw new IOException("a response of " + size + " bytes; check security.protocol");
        }
        int next = in.position() + Integer.BYTES + size;
        if (next > end) {
          break;
        }
        receiver.accept(in.position(next - size).limit(next));
        in.limit(end).position(next);
      }
      if (in.hasRemaining() || in == unread) {
        keep(in);
      }
    } while (transport.hasBytesBuffered());
  }

  /// Leaves `rest` at the start of a buffer that has room for its whole frame.
  private void keep(ByteBuffer rest) {
    int frameBytes =
        Integer.BYTES + (rest.remaining() < Integer.BYTES ? 0 : rest.getInt(rest.position()));
    if (rest != unread || frameBytes > rest.capacity()) {
      unread = allocate(frameBytes).put(rest);
    } else if (rest.position() > 0) {
      rest.compact();
    } else {
      rest.position(rest.limit()).limit(rest.capacity());
    }
  }

  private static ByteBuffer allocate(int bytes) {
    return CacheLines.allocate(bytes + bytes / 4 + SPARE_BYTES);
  }
}
