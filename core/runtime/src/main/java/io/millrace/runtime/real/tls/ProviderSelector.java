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

  /// For an incomplete ClientHello.
  private static final long HELLO_TIMEOUT_MS = 10_000;

  /// For the first byte at a Kafka listener, and again for the rest. It exceeds the clients' own
  /// timeouts: in a storm every handshake is slow, and ending them early would let none complete.
  private static final long HANDSHAKE_TIMEOUT_MS = 60_000;

  private final TlsChannels providers;
  private long waitedMs;
  private ByteBuf received = Unpooled.EMPTY_BUFFER;
  private @Nullable Future<?> timeout;

  ProviderSelector(TlsChannels providers) {
    this.providers = providers;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    awaitHello(context);
  }

  private void awaitHello(ChannelHandlerContext context) {
    timeout =
        context
            .executor()
            .schedule(() -> onTimeout(context), HELLO_TIMEOUT_MS, TimeUnit.MILLISECONDS);
  }

  private void onTimeout(ChannelHandlerContext context) {
    waitedMs += HELLO_TIMEOUT_MS;
    if (!received.isReadable()
        && context.pipeline().get(HandshakeBytes.class) instanceof HandshakeBytes queued
        && (queued.heldBytes() > 0 || waitedMs < HANDSHAKE_TIMEOUT_MS)) {
      awaitHello(context); // The hello waits for its turn, or the client is busy.
    } else {
      select(context, 1); // The handler fails the handshake as usual.
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    received =
        ByteToMessageDecoder.MERGE_CUMULATOR.cumulate(context.alloc(), received, (ByteBuf) message);
    if (!ClientHello.isIncomplete(received)) {
      select(context, HANDSHAKE_TIMEOUT_MS);
    } else if (!context.channel().config().isAutoRead()) {
      context.read();
    }
  }

  /// A server that writes first cannot wait for the client: nothing may leave unencrypted.
  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    select(context, HANDSHAKE_TIMEOUT_MS);
    context.write(message, promise);
  }

  /// After the replacement, `context` forwards reads and writes to the new handler.
  private void select(ChannelHandlerContext context, long timeoutMs) {
    SslHandler handler = providers.serverHandler(context.alloc(), ClientHello.parse(received));
    handler.setHandshakeTimeoutMillis(timeoutMs);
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
