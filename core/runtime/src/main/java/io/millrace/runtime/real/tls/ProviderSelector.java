package io.millrace.runtime.real.tls;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Waits for the first TLS record of an accepted connection, then hands the connection to the
/// [SslHandler] of the provider that suits the client.
final class ProviderSelector extends ChannelDuplexHandler {

  /// Counted from the accept. Netty's default.
  private static final long HANDSHAKE_TIMEOUT_MS = 10_000;

  private final TlsChannels providers;
  private final long acceptedNanos = System.nanoTime();
  private ByteBuf received = Unpooled.EMPTY_BUFFER;
  private @Nullable Future<?> timeout;

  ProviderSelector(TlsChannels providers) {
    this.providers = providers;
  }

  /// On a time-out, the selected handler has no time left and fails the handshake as usual.
  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    timeout =
        context
            .executor()
            .schedule(() -> select(context), HANDSHAKE_TIMEOUT_MS, TimeUnit.MILLISECONDS);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    received =
        ByteToMessageDecoder.MERGE_CUMULATOR.cumulate(context.alloc(), received, (ByteBuf) message);
    if (!ClientHello.isIncomplete(received)) {
      select(context);
    } else if (!context.channel().config().isAutoRead()) {
      context.read();
    }
  }

  /// A server that writes first cannot wait for the client: nothing may leave unencrypted.
  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    select(context);
    context.write(message, promise);
  }

  /// After the replacement, `context` forwards reads and writes to the new handler.
  private void select(ChannelHandlerContext context) {
    SslHandler handler = providers.serverHandler(context.alloc(), ClientHello.parse(received));
    long elapsedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - acceptedNanos);
    handler.setHandshakeTimeoutMillis(Math.max(1, HANDSHAKE_TIMEOUT_MS - elapsedMs));
    ByteBuf first = received;
    received = Unpooled.EMPTY_BUFFER;
    context.pipeline().replace(this, null, handler);
    context.fireChannelRead(first);
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    received.release();
    if (timeout != null) {
      timeout.cancel(false);
    }
  }
}
