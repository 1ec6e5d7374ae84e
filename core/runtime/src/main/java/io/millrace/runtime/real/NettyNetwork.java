package io.millrace.runtime.real;

import io.millrace.runtime.ConnectionHandler;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.Network;
import io.millrace.runtime.TlsSettings;
import io.millrace.runtime.real.file.ColdReads;
import io.millrace.runtime.real.proxy.LoopbackRoutes;
import io.millrace.runtime.real.tls.CurrentTls;
import io.millrace.runtime.real.tls.TlsChannels;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Sockets over Netty. No receive or send buffer size is set: the kernel's own tuning beats every
/// fixed size (100 KiB, Kafka's default, costs 16 % in bulk).
final class NettyNetwork implements Network {

  private final Transport transport;
  private final LoopbackRoutes routes = LoopbackRoutes.ofProcess();
  private final AddressFailover failover = new AddressFailover();
  private final EventLoopGroup group;
  private final List<NettyLoop> loops;
  private final ThreadWorkers resolvers;
  private final ColdReads coldReads;
  private final IntConsumer onOpenSockets;

  private final Map<Supplier<TlsSettings>, CurrentTls> connecting = new IdentityHashMap<>();

  /// All that is open. Netty's loops do not always close their channels when they are shut down
  /// without a quiet period.
  private final ChannelGroup channels;

  NettyNetwork(
      Transport transport,
      EventLoopGroup group,
      List<NettyLoop> loops,
      ThreadWorkers resolvers,
      ColdReads coldReads,
      IntConsumer onOpenSockets) {
    this.onOpenSockets = onOpenSockets;
    this.transport = transport;
    this.group = group;
    this.loops = loops;
    this.resolvers = resolvers;
    this.coldReads = coldReads;
    this.channels = new DefaultChannelGroup(group.next(), true);
  }

  /// Closes all sockets, and any that is opened later. The handlers hear of it on their loops.
  void close() {
    channels.close().awaitUninterruptibly();
  }

  @Override
  public Acceptor listen(String host, int port, int backlog, Supplier<ConnectionHandler> handlers)
      throws IOException {
    return listen(host, port, backlog, null, handlers);
  }

  @Override
  public Acceptor listen(
      String host,
      int port,
      int backlog,
      @Nullable Supplier<TlsSettings> settings,
      Supplier<ConnectionHandler> handlers)
      throws IOException {
    return bind(null, host, port, backlog, settings, handlers);
  }

  @Override
  public Acceptor listenOn(
      EventLoop loop,
      String host,
      int port,
      int backlog,
      @Nullable Supplier<TlsSettings> tls,
      Supplier<ConnectionHandler> handlers)
      throws IOException {
    return bind((NettyLoop) loop, host, port, backlog, tls, handlers);
  }

  /// @param only null for the connection loops in turn
  private Acceptor bind(
      @Nullable NettyLoop only,
      String host,
      int port,
      int backlog,
      @Nullable Supplier<TlsSettings> settings,
      Supplier<ConnectionHandler> handlers)
      throws IOException {
    CurrentTls tls = settings == null ? null : new CurrentTls(settings, TlsChannels::accepting);
    ServerBootstrap bootstrap =
        new ServerBootstrap()
            .group(only == null ? group : only.netty())
            .channel(transport.serverChannel())
            .option(ChannelOption.SO_BACKLOG, backlog)
            .option(ChannelOption.SO_REUSEADDR, true)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childOption(ChannelOption.SO_KEEPALIVE, true)
            .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
            .childHandler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    NettyLoop loop = only == null ? loopOf(channel) : only;
                    if (tls != null) {
                      tls.channels().encrypt(channel, loop.scheduler());
                    }
                    attach(loop, channel, handlers.get());
                  }
                });
    transport.limitUnsentBytes(bootstrap);
    InetSocketAddress address =
        host.isEmpty() ? new InetSocketAddress(port) : new InetSocketAddress(host, port);
    if (address.isUnresolved()) {
      throw new UnknownHostException(
          "cannot listen on " + NetUtil.toSocketAddressString(host, port) + ": unknown host");
    }
    ChannelFuture bound = bootstrap.bind(address).awaitUninterruptibly();
    if (!bound.isSuccess()) {
      BindException e =
          new BindException(
              "cannot listen on "
                  + NetUtil.toSocketAddressString(host, port)
                  + ": "
                  + message(bound.cause()));
      e.initCause(bound.cause());
      throw e;
    }
    channels.add(bound.channel());
    return new NettyAcceptor(bound.channel());
  }

  private static String message(@Nullable Throwable cause) {
    return cause == null ? "cancelled" : String.valueOf(cause.getMessage());
  }

  @Override
  public void connect(
      EventLoop loop, String host, int port, int timeoutMs, ConnectionHandler handler) {
    connect(loop, host, port, timeoutMs, null, handler);
  }

  @Override
  public void connect(
      EventLoop loop,
      String host,
      int port,
      int timeoutMs,
      @Nullable Supplier<TlsSettings> settings,
      ConnectionHandler handler) {
    TlsChannels tls = settings == null ? null : connecting(settings);
    if (!(loop instanceof NettyLoop on)) {
      throw new IllegalArgumentException("not a connection loop: " + loop.name());
    }
    Consumer<Channel> prepare =
        channel -> {
          if (tls != null) {
            tls.encrypt(channel, host, port, handler.triesFastTls());
          }
          attach(on, channel, handler);
        };
    AddressFailover.Attempt attempt =
        (address, connected, failed) ->
            connect(
                on, new InetSocketAddress(address, port), timeoutMs, prepare, connected, failed);
    @Nullable InetAddress literal = NetUtil.createInetAddressFromIpAddressString(host);
    if (literal != null) {
      attempt.connect(literal, () -> {}, handler::onClose);
    } else {
      resolve(on, host, port, attempt, handler);
    }
  }

  /// There are few settings, and a context is dear.
  private TlsChannels connecting(Supplier<TlsSettings> settings) {
    synchronized (connecting) {
      CurrentTls known = connecting.get(settings);
      if (known == null) {
        known = new CurrentTls(settings, TlsChannels::connecting);
        connecting.put(settings, known);
      }
      return known.channels();
    }
  }

  /// The system's resolver blocks, so it is asked on a worker.
  private void resolve(
      NettyLoop loop,
      String host,
      int port,
      AddressFailover.Attempt attempt,
      ConnectionHandler handler) {
    resolvers.execute(() -> {
      try {
        failover.connect(
            NetUtil.toSocketAddressString(host, port),
            List.of(InetAddress.getAllByName(host)),
            attempt,
            handler::onClose);
      } catch (UnknownHostException e) {
        loop.execute(() -> handler.onClose(e));
      }
    });
  }

  private void connect(
      NettyLoop loop,
      InetSocketAddress address,
      int timeoutMs,
      Consumer<Channel> prepare,
      Runnable onConnected,
      Consumer<@Nullable Throwable> onFailure) {
    new Bootstrap()
        .group(loop.netty())
        .channel(transport.channel())
        .option(ChannelOption.TCP_NODELAY, true)
        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, timeoutMs)
        .handler(
            new ChannelInitializer<Channel>() {
              @Override
              protected void initChannel(Channel channel) {
                prepare.accept(channel);
              }
            })
        .connect(routes.route(address))
        .addListener(connected -> {
          if (connected.isSuccess()) {
            onConnected.run();
          } else {
            Throwable why = connected.cause();
            loop.execute(() -> onFailure.accept(reason(why, address, timeoutMs)));
          }
        });
  }

  /// A [ConnectException] means here that the other machine has refused. The kernel's other reasons
  /// come in the same class from below.
  private @Nullable Throwable reason(
      @Nullable Throwable cause, InetSocketAddress address, int timeoutMs) {
    if (cause instanceof ConnectTimeoutException) {
      return new SocketTimeoutException("no response from " + address + " in " + timeoutMs + " ms");
    }
    if (cause instanceof ConnectException failed && !transport.isRefusal(failed)) {
      SocketException other = new SocketException(failed.getMessage());
      other.initCause(failed);
      return other;
    }
    return cause;
  }

  private void attach(NettyLoop loop, Channel channel, ConnectionHandler handler) {
    channels.add(channel);
    // Only connection loops may call a disk, which closing a file does.
    if (loops.contains(loop)) {
      onOpenSockets.accept(channels.size());
      channel.closeFuture().addListener(_ -> onOpenSockets.accept(channels.size()));
    }
    channel.pipeline().addLast(new NettyConnection(loop, channel, handler, coldReads));
  }

  private NettyLoop loopOf(Channel channel) {
    for (NettyLoop loop : loops) {
      if (loop.netty().equals(channel.eventLoop())) {
        return loop;
      }
    }
    throw new IllegalStateException("a channel on a loop of somebody else");
  }

  /// A server channel. It lives on one of the connection loops: accepting is too rare for its own.
  private record NettyAcceptor(Channel channel) implements Acceptor {

    @Override
    public int port() {
      return ((InetSocketAddress) channel.localAddress()).getPort();
    }

    @Override
    public void setAccepting(boolean accepting) {
      // From another thread Netty keeps a read that is already pending, and accepts once more.
      channel.eventLoop().execute(() -> channel.config().setAutoRead(accepting));
    }

    @Override
    public void close() {
      ChannelFuture closed = channel.close();
      if (!channel.eventLoop().inEventLoop()) {
        closed.awaitUninterruptibly();
        if (channel instanceof NioServerSocketChannel) {
          // The JDK keeps the port until the selector has looked again.
          channel.eventLoop().schedule(() -> {}, 1, TimeUnit.MILLISECONDS).awaitUninterruptibly();
        }
      }
    }
  }
}
