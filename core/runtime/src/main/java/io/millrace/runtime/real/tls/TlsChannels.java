package io.millrace.runtime.real.tls;

import io.millrace.runtime.Application;
import io.millrace.runtime.TlsSettings;
import io.millrace.runtime.scheduling.LoopScheduler;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/// Encrypts channels with the configured engines, or with [BoringSsl] where the result is the same.
public final class TlsChannels {

  private final TlsSettings.Engines engines;
  private final @Nullable SslContext boringSsl;

  /// Creates [#fallbackContext] on first use, and is null afterwards. Both are guarded by `this`.
  private @Nullable Supplier<@Nullable SslContext> fallbackFactory;

  /// For handshakes that the client repeats after a failure.
  private @Nullable SslContext fallbackContext;

  private TlsChannels(
      TlsSettings.Engines engines,
      @Nullable SslContext boringSsl,
      Supplier<@Nullable SslContext> fallbackFactory) {
    this.engines = engines;
    this.boringSsl = boringSsl;
    this.fallbackFactory = fallbackFactory;
  }

  /// For accepted connections.
  public static TlsChannels accepting(TlsSettings settings) {
    return new TlsChannels(
        settings.engines(),
        BoringSsl.forServer(settings, false),
        () -> BoringSsl.forServer(settings, true));
  }

  /// For outgoing connections.
  public static TlsChannels connecting(TlsSettings settings) {
    return new TlsChannels(
        settings.engines(),
        BoringSsl.forClient(settings, false),
        () -> BoringSsl.forClient(settings, true));
  }

  /// Encrypts an accepted channel whose pipeline is still empty.
  ///
  /// @param scheduler of the channel's loop
  public void encrypt(Channel channel, LoopScheduler scheduler) {
    Application application =
        channel.remoteAddress() instanceof InetSocketAddress peer
            ? Application.unidentified(peer.getAddress())
            : Application.UNKNOWN;
    channel.pipeline().addLast(new FirstBytes(), new HandshakeBytes(scheduler, application));
    encrypt(channel);
  }

  /// Encrypts an accepted channel on a loop where handshakes delay no Kafka client.
  public void encrypt(Channel channel) {
    channel.pipeline().addLast(new ProviderSelector(this));
  }

  /// Encrypts an outgoing channel whose pipeline is still empty.
  ///
  /// @param fallback whether the caller repeats a failed attempt without this option
  public void encrypt(Channel channel, String host, int port, boolean fallback) {
    SslContext context = boringSsl(fallback);
    SslHandler handler =
        context == null
            ? new KeyUpdatingHandler(engines.client(host, port))
            : new BoringSslHandler(context.newHandler(channel.alloc(), host, port));
    channel.pipeline().addLast(adjustedAfterHandshake(handler));
  }

  /// Whether one of the `encrypt` methods was applied to the channel.
  public static boolean isEncrypted(Channel channel) {
    return channel.pipeline().get(ProviderSelector.class) != null
        || channel.pipeline().get(SslHandler.class) != null;
  }

  SslHandler serverHandler(ByteBufAllocator allocator, ClientHello hello) {
    SslContext context = hello.suitsBoringSsl() ? boringSsl(hello.hasFallback()) : null;
    return adjustedAfterHandshake(
        context != null
            ? new BoringSslHandler(context.newHandler(allocator))
            : new SslHandler(engines.server()));
  }

  private @Nullable SslContext boringSsl(boolean fallback) {
    return boringSsl == null && fallback ? fallbackContext() : boringSsl;
  }

  private synchronized @Nullable SslContext fallbackContext() {
    Supplier<@Nullable SslContext> factory = fallbackFactory;
    if (factory != null) {
      fallbackFactory = null;
      fallbackContext = factory.get();
    }
    return fallbackContext;
  }

  private static SslHandler adjustedAfterHandshake(SslHandler handler) {
    handler
        .handshakeFuture()
        .addListener(handshake -> {
          if (handshake.isSuccess()) {
            adjust(handler);
          }
        });
    return handler;
  }

  private static void adjust(SslHandler established) {
    SSLEngine engine = established.engine();
    if (!engine.getSession().getProtocol().equals(BoringSsl.PROTOCOL)) {
      // Kafka rejects renegotiation. Without a cipher suite it cannot start.
      engine.setEnabledCipherSuites(new String[0]);
    } else if (engine instanceof ReferenceCountedOpenSslEngine) {
      // One buffer per write instead of one per record. Not earlier: during a handshake, Netty
      // spins on a large write that the engine does not consume.
      established.setWrapDataSize(0);
    }
  }
}
