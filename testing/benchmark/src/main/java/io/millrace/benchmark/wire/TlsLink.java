package io.millrace.benchmark.wire;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.netty.util.ReferenceCountUtil;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLException;

/// A connection with TLS 1.3. The load uses BoringSSL for both brokers, so that it costs the
/// machine little. No session is ever resumed: each connection is a full handshake.
///
/// Between calls, what remains of each buffer is what it holds.
public final class TlsLink implements Link {
  private static final int NETWORK_BYTES = 96 * 1024;
  private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

  private final SocketChannel channel;
  private final SSLEngine engine;
  private final ByteBuffer received = ByteBuffer.allocate(NETWORK_BYTES).flip();
  private final ByteBuffer decrypted;
  private final ByteBuffer encrypted = ByteBuffer.allocate(NETWORK_BYTES).flip();
  private boolean ended;
  private boolean released;

  private TlsLink(SocketChannel channel, SSLEngine engine) {
    this.channel = channel;
    this.engine = engine;
    // BoringSSL wants room for a record as long as it is encrypted.
    this.decrypted = ByteBuffer.allocate(engine.getSession().getPacketBufferSize()).flip();
  }

  /// Connects and waits until this side of the handshake is done.
  public static TlsLink open(InetSocketAddress address) throws IOException {
    TlsLink link =
        new TlsLink(Link.connected(address), Shared.CONTEXT.newEngine(ByteBufAllocator.DEFAULT));
    try {
      link.shakeHands();
      return link;
    } catch (IOException | RuntimeException e) {
      link.close();
      throw e;
    }
  }

  /// Protocol version and cipher suite.
  public String suite() {
    return engine.getSession().getProtocol() + " " + engine.getSession().getCipherSuite();
  }

  private void shakeHands() throws IOException {
    engine.beginHandshake();
    while (true) {
      switch (engine.getHandshakeStatus()) {
        case NEED_WRAP -> {
          encrypt(NOTHING);
          write(NOTHING);
        }
        case NEED_UNWRAP, NEED_UNWRAP_AGAIN -> {
          if (!decrypt()) {
            throw new EOFException("the broker closed a connection during its handshake");
          }
        }
        case NEED_TASK -> engine.getDelegatedTask().run();
        case FINISHED, NOT_HANDSHAKING -> {
          write(NOTHING);
          return;
        }
      }
    }
  }

  @Override
  public SocketChannel channel() {
    return channel;
  }

  @Override
  public int read(ByteBuffer into) throws IOException {
    int before = into.position();
    while (into.hasRemaining() && (decrypted.hasRemaining() || decrypt())) {
      int length = Math.min(into.remaining(), decrypted.remaining());
      into.put(into.position(), decrypted, decrypted.position(), length);
      into.position(into.position() + length);
      decrypted.position(decrypted.position() + length);
    }
    int count = into.position() - before;
    return count == 0 && ended ? -1 : count;
  }

  /// Decrypts a record, which may hold nothing for the reader. Returns whether there was a whole
  /// one.
  private boolean decrypt() throws IOException {
    while (!ended) {
      decrypted.clear();
      SSLEngineResult result = engine.unwrap(received, decrypted);
      decrypted.flip();
      if (result.getStatus() == SSLEngineResult.Status.CLOSED) {
        ended = true;
      } else if (result.bytesConsumed() > 0 || result.bytesProduced() > 0) {
        return true;
      } else if (result.getStatus() == SSLEngineResult.Status.OK
          && result.getHandshakeStatus() != SSLEngineResult.HandshakeStatus.NOT_HANDSHAKING
          && result.getHandshakeStatus() != SSLEngineResult.HandshakeStatus.NEED_UNWRAP) {
        return true; // It is this side's turn.
      } else {
        received.compact();
        int count = channel.read(received);
        received.flip();
        ended = count < 0;
        if (count == 0) {
          return false;
        }
      }
    }
    return false;
  }

  @Override
  public boolean write(ByteBuffer from) throws IOException {
    while (true) {
      if (encrypted.hasRemaining()) {
        channel.write(encrypted);
        if (encrypted.hasRemaining()) {
          return false;
        }
      }
      if (!from.hasRemaining()) {
        return true;
      }
      encrypt(from);
    }
  }

  /// Encrypts as much as there is room for, at least one record.
  private void encrypt(ByteBuffer from) throws SSLException {
    encrypted.compact();
    int record = engine.getSession().getPacketBufferSize();
    do {
      engine.wrap(from, encrypted);
    } while (from.hasRemaining() && encrypted.remaining() >= record);
    encrypted.flip();
  }

  /// Gives up all but the socket, which stays open: for connections that will never speak again.
  public SocketChannel abandon() {
    if (!released) {
      released = true;
      ReferenceCountUtil.release(engine);
    }
    return channel;
  }

  @Override
  public void close() throws IOException {
    abandon().close();
  }

  /// What all connections have in common, made when there is a first one.
  private static final class Shared {
    static final SslContext CONTEXT = context();

    /// The only servers here are those that the benchmark has started, so their certificates are
    /// not checked.
    private static SslContext context() {
      try {
        return SslContextBuilder.forClient()
            .sslProvider(OpenSsl.isAvailable() ? SslProvider.OPENSSL_REFCNT : SslProvider.JDK)
            .trustManager(InsecureTrustManagerFactory.INSTANCE)
            .endpointIdentificationAlgorithm("")
            .protocols(List.of("TLSv1.3"))
            .build();
      } catch (SSLException e) {
        throw new IllegalStateException("no TLS 1.3 here", e);
      }
    }
  }
}
