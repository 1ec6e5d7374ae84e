package io.millrace.runtime.real.tls;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.handler.ssl.SslHandler;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// Netty's TLS handler with a *direct mode* for application data, which calls the engine on the
/// connection's own buffers. That saves a copy, four pooled buffers and the promises per request.
/// The handshake, alerts, closure and queued writes stay with Netty. Confined to its loop.
///
/// Invariant: in direct mode Netty holds no received bytes. BoringSSL buffers an incomplete record
/// itself, so each read is consumed entirely.
public final class BoringSslHandler extends SslHandler {
  private @Nullable ChannelHandlerContext context;
  private @Nullable Supplier<ByteBuf> destination;
  private boolean direct;

  /// @param unused gives up its engine. Only an engine that was created for a handler accepts
  ///   incomplete records
  BoringSslHandler(SslHandler unused) {
    super(unused.engine());
  }

  /// Enters direct mode after the current read. The handshake must be complete. From then on, an
  /// empty message tells the next handler that its buffer has new bytes.
  ///
  /// @param buffers supplies a writable buffer, and keeps its ownership
  public void decryptInto(Supplier<ByteBuf> buffers) {
    destination = buffers;
  }

  /// Leaves direct mode.
  public void detach() {
    destination = null;
    direct = false;
  }

  /// If true, the handler does not retain the buffer of the next read.
  public boolean isDirect() {
    return direct;
  }

  @Override
  public void channelRead(ChannelHandlerContext from, Object message) throws Exception {
    if (!direct) {
      super.channelRead(from, message);
      return;
    }
    ByteBuf encrypted = (ByteBuf) message;
    try {
      if (!decrypt(from, encrypted)) {
        direct = false;
        // Netty finds the pending alert or the closure in the engine's state.
        decode(from, Unpooled.EMPTY_BUFFER, List.of());
        flush(from); // The engine throws its error only after the alert.
        super.channelRead(from, encrypted.copy());
      }
    } finally {
      encrypted.release();
    }
  }

  /// @return false if the engine needs more than decryption
  private boolean decrypt(ChannelHandlerContext from, ByteBuf encrypted) throws SSLException {
    int produced = 0;
    SSLEngineResult result;
    boolean regular;
    do {
      ByteBuf plain = Objects.requireNonNull(destination).get();
      result = engine().unwrap(readable(encrypted), writable(plain));
      regular = advance(encrypted, plain, result);
      produced += result.bytesProduced();
    } while (regular && (encrypted.isReadable() || result.getStatus() == Status.BUFFER_OVERFLOW));
    if (produced > 0) {
      from.fireChannelRead(Unpooled.EMPTY_BUFFER);
    }
    return regular;
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext from) throws Exception {
    if (direct) {
      // Netty has seen no data, so it would read again from a paused socket.
      from.fireChannelReadComplete();
    } else {
      super.channelReadComplete(from);
      context = from;
      direct = destination != null && actualReadableBytes() == 0 && !engine().isInboundDone();
    }
  }

  /// Whether the output of [#encrypt] may go straight to the socket, provided that all of the
  /// caller's writes have completed.
  public boolean maySendDirectly() {
    return direct
        && context().channel().unsafe().outboundBuffer() instanceof ChannelOutboundBuffer queued
        && queued.totalPendingWriteBytes() == 0;
  }

  /// Encrypts as much as possible. The caller must send all of `encrypted`, and then write the rest
  /// of `plain` to the channel.
  public void encrypt(ByteBuf plain, ByteBuf encrypted) throws SSLException {
    boolean regular = true;
    while (regular && plain.isReadable()) {
      regular = advance(plain, encrypted, engine().wrap(readable(plain), writable(encrypted)));
    }
  }

  /// Queues the output of [#encrypt] that the socket has not taken.
  public ChannelFuture writeEncrypted(ByteBuf encrypted) {
    return context().write(encrypted);
  }

  private ChannelHandlerContext context() {
    return Objects.requireNonNull(context);
  }

  /// @return whether the engine has made progress, and is ready for more application data
  private static boolean advance(ByteBuf source, ByteBuf target, SSLEngineResult result) {
    source.skipBytes(result.bytesConsumed());
    target.writerIndex(target.writerIndex() + result.bytesProduced());
    return result.bytesConsumed() + result.bytesProduced() > 0
        && result.getStatus() != Status.CLOSED
        && result.getHandshakeStatus() == HandshakeStatus.NOT_HANDSHAKING;
  }

  private static ByteBuffer readable(ByteBuf bytes) {
    return bytes.internalNioBuffer(bytes.readerIndex(), bytes.readableBytes());
  }

  private static ByteBuffer writable(ByteBuf bytes) {
    return bytes.internalNioBuffer(bytes.writerIndex(), bytes.writableBytes());
  }
}
