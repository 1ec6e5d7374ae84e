package io.millrace.runtime.real.tls;

import io.millrace.runtime.TlsSettings;
import io.millrace.runtime.TlsSettings.BoringSslAllowed;
import io.millrace.runtime.TlsSettings.ClientCertificate;
import io.millrace.runtime.TlsSettings.EnginesOnly;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.OpenSslCachingX509KeyManagerFactory;
import io.netty.handler.ssl.OpenSslContextOption;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.util.ReferenceCountUtil;
import java.nio.ByteBuffer;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Creates BoringSSL contexts for the handshakes in which it behaves like the JDK's provider.
///
/// BoringSSL encrypts with a fraction of the JDK's CPU time. However, it ignores the JDK's security
/// policy, cannot disable a TLS 1.3 cipher suite, and lacks many TLS 1.2 suites and key types. It
/// is therefore limited to TLS 1.3 with two key exchange groups, and is used only after trial
/// handshakes have shown that the configured engines accept each algorithm that it could select.
final class BoringSsl {

  private static final Logger LOG = LoggerFactory.getLogger(BoringSsl.class);

  static final String PROTOCOL = "TLSv1.3";

  /// An ALPN name that is offered and never selected. It tells the server that the client repeats a
  /// failed handshake without it, so the server may try BoringSSL on the client's certificate.
  static final String FALLBACK_ALPN = "millrace-fallback";

  private record Algorithms(String suite, String group, String rsaSignature) {

    SSLEngine client() {
      SSLEngine client = TrialHandshake.permissiveClient();
      SSLParameters offer = new SSLParameters(new String[] {suite}, new String[] {PROTOCOL});
      offer.setNamedGroups(new String[] {group});
      offer.setSignatureSchemes(
          new String[] {
            rsaSignature,
            "ecdsa_secp256r1_sha256",
            "ecdsa_secp384r1_sha384",
            "ecdsa_secp521r1_sha512",
            // TLS 1.3 permits these in certificates only.
            "rsa_pkcs1_sha256",
            "rsa_pkcs1_sha384",
            "rsa_pkcs1_sha512"
          });
      client.setSSLParameters(offer);
      return client;
    }
  }

  /// Together they cover every algorithm that BoringSSL can select here.
  private static final List<Algorithms> TRIALS =
      List.of(
          new Algorithms("TLS_AES_128_GCM_SHA256", "x25519", "rsa_pss_rsae_sha256"),
          new Algorithms("TLS_AES_256_GCM_SHA384", "secp256r1", "rsa_pss_rsae_sha384"),
          new Algorithms("TLS_CHACHA20_POLY1305_SHA256", "x25519", "rsa_pss_rsae_sha512"));

  private BoringSsl() {}

  /// The context for accepted connections; null if BoringSSL cannot comply. Logs the choice.
  ///
  /// @param fallback whether it serves only clients that send [#FALLBACK_ALPN]
  static @Nullable SslContext forServer(TlsSettings settings, boolean fallback) {
    String name = settings.name() + (fallback ? ", for followers," : "");
    try {
      BoringSslAllowed allowed =
          requireCompliance(
              settings, !fallback && settings.clientCertificate() != ClientCertificate.NONE);
      if (fallback) {
        requirePeerAlgorithms(settings, "jdk.tls.server.SignatureSchemes");
      }
      SslContext context =
          build(
              SslContextBuilder.forServer(cachedKeys(allowed))
                  .clientAuth(
                      switch (settings.clientCertificate()) {
                        case NONE -> ClientAuth.NONE;
                        case REQUESTED -> ClientAuth.OPTIONAL;
                        case REQUIRED -> ClientAuth.REQUIRE;
                      }),
              allowed);
      requireUsableKey(context);
      LOG.info(
          "Listener {} uses BoringSSL for TLS 1.3 and the JDK's TLS provider for other handshakes",
          name);
      return context;
    } catch (SSLException e) {
      LOG.info("Listener {} uses the JDK's TLS provider: {}", name, e.getMessage());
      return null;
    }
  }

  /// The context for outgoing connections; null if BoringSSL cannot comply, which is logged.
  ///
  /// @param fallback whether a failed handshake is repeated with the configured engines
  static @Nullable SslContext forClient(TlsSettings settings, boolean fallback) {
    try {
      BoringSslAllowed allowed = requireCompliance(settings, !fallback);
      SSLParameters configured = settings.engines().client("", -1).getSSLParameters();
      SslContextBuilder builder =
          SslContextBuilder.forClient()
              .endpointIdentificationAlgorithm(configured.getEndpointIdentificationAlgorithm())
              .keyManager(cachedKeys(allowed));
      if (fallback) {
        requirePeerAlgorithms(settings, "jdk.tls.client.SignatureSchemes");
        builder.applicationProtocolConfig(
            new ApplicationProtocolConfig(
                Protocol.ALPN,
                SelectorFailureBehavior.NO_ADVERTISE,
                SelectedListenerFailureBehavior.ACCEPT,
                FALLBACK_ALPN));
      }
      return build(builder, allowed);
    } catch (SSLException e) {
      LOG.info(
          "{} to listener {} of other nodes use the JDK's TLS provider: {}",
          fallback ? "Replication connections" : "Connections",
          settings.name(),
          e.getMessage());
      return null;
    }
  }

  /// @throws SSLException with the reason why BoringSSL must not be used
  private static BoringSslAllowed requireCompliance(TlsSettings settings, boolean verifiesPeers)
      throws SSLException {
    BoringSslAllowed allowed =
        switch (settings.provider()) {
          case EnginesOnly(String reason) -> throw new SSLException(reason);
          case BoringSslAllowed permitted -> permitted;
        };
    if (verifiesPeers && !allowed.verifiesPeers()) {
      throw new SSLException(
          "BoringSSL cannot verify peers of every key type (see ssl.provider in docs/secure/tls.md)");
    }
    if (!OpenSsl.isAvailable()) {
      throw new SSLException("BoringSSL is not available on this platform");
    }
    for (Algorithms trial : TRIALS) {
      try {
        tryServer(trial, settings.engines().server());
      } catch (SSLException e) {
        throw new SSLException(
            "the settings, the key or the JDK's security policy exclude %s with %s and %s"
                .formatted(PROTOCOL, trial.suite, trial.group),
            e);
      }
    }
    return allowed;
  }

  /// The trials cover only this node's key. The configured client's first message lists what the
  /// settings and the JDK's policy accept from a peer.
  ///
  /// @param property would also restrict the signatures in certificates
  private static void requirePeerAlgorithms(TlsSettings settings, String property)
      throws SSLException {
    if (System.getProperty(property) != null) {
      throw new SSLException(property + " is set");
    }
    SSLEngine client = settings.engines().client("", -1);
    ByteBuffer hello = ByteBuffer.allocate(client.getSession().getPacketBufferSize());
    client.wrap(ByteBuffer.allocate(0), hello);
    if (!ClientHello.parse(Unpooled.wrappedBuffer(hello.flip())).coversBoringSsl()) {
      throw new SSLException(
          "the settings or the JDK's security policy exclude an algorithm that BoringSSL accepts");
    }
  }

  private static void requireUsableKey(SslContext context) throws SSLException {
    SSLEngine server = context.newEngine(UnpooledByteBufAllocator.DEFAULT);
    try {
      tryServer(TRIALS.getFirst(), server);
    } catch (SSLException e) {
      throw new SSLException("BoringSSL cannot use the key: " + e.getMessage(), e);
    } finally {
      ReferenceCountUtil.release(server);
    }
  }

  private static void tryServer(Algorithms trial, SSLEngine server) throws SSLException {
    server.setNeedClientAuth(false);
    TrialHandshake.run(trial.client(), server);
  }

  private static SslContext build(SslContextBuilder builder, BoringSslAllowed allowed)
      throws SSLException {
    String[] groups = TRIALS.stream().map(Algorithms::group).distinct().toArray(String[]::new);
    return builder
        .sslProvider(SslProvider.OPENSSL)
        .trustManager(allowed.trust())
        .protocols(PROTOCOL)
        .option(OpenSslContextOption.GROUPS, groups)
        .build();
  }

  /// Without the cache, the key is decoded again for each handshake.
  private static KeyManagerFactory cachedKeys(BoringSslAllowed allowed) {
    return new OpenSslCachingX509KeyManagerFactory(allowed.keys());
  }
}
