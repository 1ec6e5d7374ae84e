package io.millrace.runtime.real;

import io.millrace.runtime.real.kernel.LibC;
import io.millrace.runtime.real.tls.BoringSslHandler;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.unix.Socket;
import io.netty.channel.unix.UnixChannel;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// Gives small responses to their socket without Netty's queue, and keeps their buffers for the
/// next ones. Touched by its loop only.
final class DirectSends {

  /// The responses to one read usually fit.
  static final int BUFFER_BYTES = 8 * 1024;

  /// One for each connection of a [SendBurst], and one for ciphertext.
  private static final int MOST_KEPT = SendBurst.MOST_SENDERS + 1;

  /// The limit for growing a buffer, and for encrypting it here.
  private static final int MAX_BYTES = 64 * 1024;

  /// Enough for the headers and tags of the TLS records in [#MAX_BYTES].
  private static final int TLS_OVERHEAD_BYTES = 256;

  /// @param view of the whole capacity, for encoders
  record Buffer(ByteBuf bytes, ByteBuffer view) {}

  private final ArrayDeque<Buffer> spare = new ArrayDeque<>();

  /// An empty buffer of at least `bytes`.
  Buffer buffer(ByteBufAllocator allocator, int bytes) {
    if (bytes <= BUFFER_BYTES && !spare.isEmpty()) {
      return spare.removeLast();
    }
    ByteBuf made = DirectBuffers.make(allocator, Math.max(bytes, BUFFER_BYTES));
    return new Buffer(made, made.nioBuffer(0, made.capacity()));
  }

  /// Replaces a buffer by one with room for `bytes` more, so that a response with many small slices
  /// takes one send or encryption. Returns null if it would be too large.
  @Nullable Buffer grow(Buffer full, int bytes) {
    int needed = full.bytes.readableBytes() + bytes;
    if (needed > MAX_BYTES) {
      return null;
    }
    Buffer grown = buffer(full.bytes.alloc(), Math.min(2 * needed, MAX_BYTES));
    grown.bytes.writeBytes(full.bytes);
    giveBack(full);
    return grown;
  }

  /// Sends what the socket takes at once, and moves the reader index behind it. Netty must hold
  /// nothing for the channel.
  ///
  /// @return the bytes sent; 0 where the socket is full or broken, or is not a native one
  static int send(Channel channel, ByteBuf bytes) {
    // The descriptor of a closed channel may be another file's by now.
    if (!channel.isActive()
        || !bytes.hasMemoryAddress()
        || !(channel instanceof UnixChannel unix && unix.fd() instanceof Socket socket)) {
      return 0;
    }
    try {
      int sent =
          socket.sendAddress(bytes.memoryAddress(), bytes.readerIndex(), bytes.writerIndex());
      bytes.skipBytes(sent);
      return sent;
    } catch (IOException _) {
      return 0; // Netty fails with the same bytes, and closes the connection.
    }
  }

  /// How many bytes the socket would take at once; 0 or less if that is unknown.
  static int room(Channel channel) {
    if (!channel.isActive() || !LibC.ready() || !(channel instanceof EpollSocketChannel socket)) {
      return 0;
    }
    int queued = LibC.queuedSendBytes(socket.fd().intValue());
    // The kernel keeps half of the buffer for its own use.
    int capacity = Math.min(Transport.MAX_UNSENT_BYTES, socket.config().getSendBufferSize() / 2);
    return queued < 0 ? 0 : capacity - queued;
  }

  /// Like [#send], with TLS. Moves the reader index behind the bytes that it has encrypted.
  ///
  /// @return the ciphertext that the socket has not taken, which must be sent next; usually null
  @Nullable ByteBuf sendEncrypted(Channel channel, BoringSslHandler tls, ByteBuf plain)
      throws SSLException {
    if (plain.readableBytes() > MAX_BYTES || !tls.maySendDirectly()) {
      return null;
    }
    Buffer encrypted = buffer(channel.alloc(), plain.readableBytes() + TLS_OVERHEAD_BYTES);
    try {
      tls.encrypt(plain, encrypted.bytes);
    } catch (SSLException e) {
      giveBack(encrypted);
      throw e;
    }
    send(channel, encrypted.bytes);
    if (encrypted.bytes.isReadable()) {
      return encrypted.bytes;
    }
    giveBack(encrypted);
    return null;
  }

  /// Takes back a [#buffer] that Netty has never got.
  void giveBack(Buffer buffer) {
    if (buffer.bytes.capacity() == BUFFER_BYTES && spare.size() < MOST_KEPT) {
      buffer.bytes.clear();
      spare.addLast(buffer);
    } else {
      buffer.bytes.release();
    }
  }

  /// The bytes of a buffer that has to wait. The few between two file slices get a smaller one.
  ByteBuf trim(Buffer buffer) {
    ByteBuf bytes = buffer.bytes;
    if (bytes.readableBytes() > BUFFER_BYTES / 8) {
      return bytes;
    }
    ByteBuf copy = DirectBuffers.make(bytes.alloc(), bytes.readableBytes()).writeBytes(bytes);
    giveBack(buffer);
    return copy;
  }

  void close() {
    spare.forEach(buffer -> buffer.bytes.release());
    spare.clear();
  }
}
