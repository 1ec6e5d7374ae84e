package io.millrace.runtime.real.tls;

import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;

/// A TLS handshake between two engines in memory, to test a configuration before it is used.
public final class TrialHandshake {

  /// Several times the largest handshake message that the JDK accepts by default.
  private static final int BUFFER_BYTES = 128 << 10;

  private TrialHandshake() {}

  /// A client that offers every protocol and cipher suite that the JDK permits, and trusts any
  /// certificate. It still verifies that the server holds the certificate's private key.
  public static SSLEngine permissiveClient() {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
      SSLEngine client = context.createSSLEngine();
      client.setUseClientMode(true);
      client.setEnabledProtocols(new String[] {"TLSv1.3", "TLSv1.2", "TLSv1.1", "TLSv1"});
      client.setEnabledCipherSuites(client.getSupportedCipherSuites());
      return client;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK supports TLS", e);
    }
  }

  /// Runs the handshake to its end on both sides.
  ///
  /// @throws SSLException from the side that rejects it
  public static void run(SSLEngine client, SSLEngine server) throws SSLException {
    ByteBuffer toServer = ByteBuffer.allocate(BUFFER_BYTES);
    ByteBuffer toClient = ByteBuffer.allocate(BUFFER_BYTES);
    ByteBuffer plaintext = ByteBuffer.allocate(BUFFER_BYTES);
    client.beginHandshake();
    server.beginHandshake();
    while (isHandshaking(client) || isHandshaking(server)) {
      if (!step(client, toClient, toServer, plaintext)
          && !step(server, toServer, toClient, plaintext)) {
        throw new SSLException("the handshake does not complete");
      }
    }
  }

  private static boolean isHandshaking(SSLEngine engine) {
    return engine.getHandshakeStatus() != HandshakeStatus.NOT_HANDSHAKING;
  }

  /// @return whether the engine made progress
  private static boolean step(SSLEngine engine, ByteBuffer in, ByteBuffer out, ByteBuffer plaintext)
      throws SSLException {
    HandshakeStatus before = engine.getHandshakeStatus();
    int bytes = 0;
    switch (before) {
      case NEED_TASK -> {
        engine.getDelegatedTask().run();
        return true;
      }
      case NEED_WRAP -> bytes = engine.wrap(ByteBuffer.allocate(0), out).bytesProduced();
      case NEED_UNWRAP, NEED_UNWRAP_AGAIN -> {
        bytes = engine.unwrap(in.flip(), plaintext).bytesConsumed();
        in.compact();
      }
      case FINISHED, NOT_HANDSHAKING -> {}
    }
    return bytes > 0 || engine.getHandshakeStatus() != before;
  }
}
