package io.millrace.network.http;

import io.millrace.runtime.TlsSettings;
import io.millrace.runtime.real.OwnListener;
import io.netty.channel.Channel;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpServerCodec;
import java.io.IOException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Serves a route table on one address. The routes and the HTTP codec are loaded with the first
/// connection, so that they do not delay the start of a node.
public final class HttpServer implements AutoCloseable {

  private static final WriteBufferWaterMark QUEUED = new WriteBufferWaterMark(64 << 10, 256 << 10);
  private static final int CHUNK_BYTES = 16 << 10;

  private final OwnListener listener;

  private HttpServer(OwnListener listener) {
    this.listener = listener;
  }

  /// @param name of the server's thread
  /// @param host empty for all addresses
  /// @param port 0 for any free port
  /// @param tls null for plain HTTP
  /// @throws IOException if the address cannot be bound or the certificates cannot be used
  public static HttpServer open(
      String name,
      String host,
      int port,
      @Nullable Supplier<TlsSettings> tls,
      Supplier<HttpRoutes> routes,
      Limits limits)
      throws IOException {
    return new HttpServer(OwnListener.open(name, host, port, tls, new Initializer(routes, limits)));
  }

  public int port() {
    return listener.port();
  }

  /// Closes the listener and all connections.
  @Override
  public void close() {
    listener.close();
  }

  /// Confined to the server's loop.
  private static final class Initializer implements Consumer<Channel> {
    private final Supplier<HttpRoutes> loadRoutes;
    private final Limits limits;
    private final ServerUsage usage;
    private @Nullable HttpRoutes routes;

    Initializer(Supplier<HttpRoutes> loadRoutes, Limits limits) {
      this.loadRoutes = loadRoutes;
      this.limits = limits;
      this.usage = new ServerUsage(limits);
    }

    @Override
    public void accept(Channel channel) {
      if (routes == null) {
        routes = loadRoutes.get();
      }
      HttpDecoderConfig decoding =
          new HttpDecoderConfig()
              .setMaxInitialLineLength(limits.lineBytes())
              .setMaxHeaderSize(limits.headBytes())
              .setMaxChunkSize(CHUNK_BYTES);
      channel.config().setWriteBufferWaterMark(QUEUED);
      channel
          .pipeline()
          .addLast(new HttpServerCodec(decoding), new Exchange(routes, limits, usage));
    }
  }
}
