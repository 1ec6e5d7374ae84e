package io.millrace.server.rejoin;

import io.millrace.runtime.Backoff;
import io.millrace.runtime.Connection;
import io.millrace.runtime.ConnectionHandler;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.ReceiveBuffer;
import io.millrace.runtime.World;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Connects to one of this broker's advertised addresses until it responds there. Clients give no
/// such evidence, because they do not connect to a broker that leads nothing.
///
/// A load balancer may accept connections that it cannot forward. So the probe sends a client's
/// first message, which needs no credentials: ApiVersions, or a TLS ClientHello.
final class ListenerProbe {

  private static final Logger LOG = LoggerFactory.getLogger(ListenerProbe.class);

  private static final int TIMEOUT_MS = 3_000;
  private static final Backoff RETRY = new Backoff(100, 1_000);
  private static final int CORRELATION_ID = 1;
  private static final int HEADER_BYTES = 2 * Integer.BYTES;
  private static final byte TLS_HANDSHAKE = 22;

  private final World world;
  private final EventLoop loop;
  private final Endpoint endpoint;
  private final boolean tls;
  private int retries;
  private volatile boolean reached;
  private volatile boolean stopped;

  ListenerProbe(World world, Endpoint endpoint) {
    this.world = world;
    this.loop = world.loops().getFirst();
    this.endpoint = endpoint;
    this.tls =
        switch (endpoint.securityProtocol()) {
          case SSL, SASL_SSL -> true;
          case PLAINTEXT, SASL_PLAINTEXT -> false;
        };
  }

  void start() {
    world
        .workers()
        .execute(() -> {
          try {
            connect(tls ? clientHello() : apiVersions());
          } catch (GeneralSecurityException | SSLException e) {
            LOG.warn("Cannot probe the advertised listener {}", this, e);
          }
        });
  }

  void stop() {
    stopped = true;
  }

  boolean isReached() {
    return reached;
  }

  private static ByteBuffer apiVersions() {
    short version = 0;
    var header = new RequestHeader(ApiKeys.API_VERSIONS, version, "listener-probe", CORRELATION_ID);
    ByteBuffer request =
        RequestUtils.serialize(
            header.data(), header.headerVersion(), new ApiVersionsRequestData(), version);
    return ByteBuffer.allocate(Integer.BYTES + request.remaining())
        .putInt(request.remaining())
        .put(request)
        .flip();
  }

  /// It includes the host name, by which a proxy may route.
  private ByteBuffer clientHello() throws GeneralSecurityException, SSLException {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, new TrustManager[0], null);
    SSLEngine engine = context.createSSLEngine(endpoint.host(), endpoint.port());
    engine.setUseClientMode(true);
    ByteBuffer hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
    engine.wrap(ByteBuffer.allocate(0), hello);
    return hello.flip();
  }

  private void connect(ByteBuffer message) {
    if (!stopped && !reached) {
      world
          .network()
          .connect(loop, endpoint.host(), endpoint.port(), TIMEOUT_MS, new Attempt(message));
    }
  }

  @Override
  public String toString() {
    return endpoint.listener() + "://" + endpoint.host() + ":" + endpoint.port();
  }

  private final class Attempt implements ConnectionHandler {
    private final ByteBuffer message;
    private @Nullable Connection connection;

    Attempt(ByteBuffer message) {
      this.message = message;
    }

    @Override
    public void onOpen(Connection opened) {
      connection = opened;
      opened.reserve(message.remaining()).put(message.duplicate());
      opened.commit();
      opened.flush();
      loop.schedule(TIMEOUT_MS * 1_000_000L, opened::close);
    }

    @Override
    public int onReceive(ReceiveBuffer in) {
      if (connection != null && in.readableBytes() >= HEADER_BYTES) {
        reached =
            tls
                ? in.bytes().get(in.readIndex()) == TLS_HANDSHAKE
                : in.bytes().getInt(in.readIndex() + Integer.BYTES) == CORRELATION_ID;
        connection.close();
      }
      return 0;
    }

    @Override
    public void onReceiveComplete() {}

    @Override
    public void onWritable() {}

    @Override
    public void onClose(@Nullable Throwable cause) {
      loop.schedule(RETRY.delayNanos(retries++), () -> connect(message));
    }
  }
}
