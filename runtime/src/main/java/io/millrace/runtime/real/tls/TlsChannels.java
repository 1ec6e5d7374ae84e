package io.millrace.runtime.real.tls;

import io.millrace.runtime.TlsSettings;
import io.netty.channel.Channel;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.OpenSslCachingX509KeyManagerFactory;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Encrypts channels: with BoringSSL where its library loads, which takes a fraction of the CPU of
/// the JDK's own TLS, else with that.
public final class TlsChannels {

  private static final Logger LOG = LoggerFactory.getLogger(TlsChannels.class);

  private final SslContext context;

  private TlsChannels(SslContext context) {
    this.context = context;
  }

  /// For connections that are accepted.
  ///
  /// @throws SSLException when the settings cannot be used
  public static TlsChannels accepting(TlsSettings settings) throws SSLException {
    KeyManagerFactory keys = settings.keys();
    if (keys == null) {
      throw new SSLException("there is no certificate");
    }
    SslContextBuilder builder =
        SslContextBuilder.forServer(decodedOnce(keys))
            .clientAuth(
                switch (settings.clientCertificate()) {
                  case NONE -> ClientAuth.NONE;
                  case REQUESTED -> ClientAuth.OPTIONAL;
                  case REQUIRED -> ClientAuth.REQUIRE;
                });
    return new TlsChannels(build(builder, settings));
  }

  /// For connections that are made.
  ///
  /// @throws SSLException when the settings cannot be used
  public static TlsChannels connecting(TlsSettings settings) throws SSLException {
    SslContextBuilder builder =
        SslContextBuilder.forClient()
            .endpointIdentificationAlgorithm(settings.checksHostName() ? "HTTPS" : "");
    KeyManagerFactory keys = settings.keys();
    if (keys != null) {
      builder.keyManager(decodedOnce(keys));
    }
    return new TlsChannels(build(builder, settings));
  }

  private static SslContext build(SslContextBuilder builder, TlsSettings settings)
      throws SSLException {
    builder
        .sslProvider(isNative() ? SslProvider.OPENSSL : SslProvider.JDK)
        .trustManager(settings.trust())
        .protocols(settings.protocols());
    if (!settings.ciphers().isEmpty()) {
      builder.ciphers(settings.ciphers(), SupportedCipherSuiteFilter.INSTANCE);
    }
    SslContext made = builder.build();
    if (made.cipherSuites().isEmpty()) {
      throw new SSLException("none of the cipher suites is known: " + settings.ciphers());
    }
    LOG.debug("{} with {}", made.getClass().getSimpleName(), made.cipherSuites());
    return made;
  }

  /// Has each write encrypted into one buffer, where Netty would cut and copy it for each record.
  /// Only where no handshake can come any more: Netty spins on a large write that the engine does
  /// not take.
  public static void encryptWhole(SslHandler established) {
    if (isNative() && established.engine().getSession().getProtocol().equals("TLSv1.3")) {
      established.setWrapDataSize(0);
    }
  }

  /// BoringSSL would decode the key again for each handshake.
  private static KeyManagerFactory decodedOnce(KeyManagerFactory keys) {
    return isNative() ? new OpenSslCachingX509KeyManagerFactory(keys) : keys;
  }

  private static boolean isNative() {
    return OpenSsl.isAvailable();
  }

  /// Encrypts a channel that is accepted, before anything else is in its pipeline.
  ///
  /// @param turns of the channel's loop
  public SslHandler encrypt(Channel channel, HandshakeTurns turns) {
    SslHandler handler = context.newHandler(channel.alloc());
    channel.pipeline().addLast(new FirstBytes(), new HandshakeBytes(turns), handler);
    return handler;
  }

  /// Encrypts a channel that is accepted on a loop where no client of the node waits for
  /// handshakes.
  public void encrypt(Channel channel) {
    channel.pipeline().addLast(context.newHandler(channel.alloc()));
  }

  /// Encrypts a channel that is made to this host, before anything else is in its pipeline.
  ///
  /// @param host null for a channel that is accepted
  public SslHandler encrypt(Channel channel, @Nullable String host, int port) {
    SslHandler handler = context.newHandler(channel.alloc(), host, port);
    channel.pipeline().addLast(handler);
    return handler;
  }
}
