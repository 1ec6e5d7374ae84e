package io.millrace.runtime.real;

import io.millrace.runtime.TlsSettings;
import io.millrace.runtime.real.kernel.TimeSlice;
import io.millrace.runtime.real.tls.CurrentTls;
import io.millrace.runtime.real.tls.TlsChannels;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Accepts connections for a part of the process that is not the core, such as the web console. It
/// has a loop of its own, so that no client of the node waits for what happens there. That loop and
/// all threads that it starts give way to the node's own ([TimeSlice#yielding]).
public final class OwnListener implements AutoCloseable {

  private final EventLoopGroup group;
  private final Channel channel;
  private final ChannelGroup accepted;

  private OwnListener(EventLoopGroup group, Channel channel, ChannelGroup accepted) {
    this.group = group;
    this.channel = channel;
    this.accepted = accepted;
  }

  /// Listens on `host` (empty: all addresses) and `port` (0: any free one).
  ///
  /// @param name of the loop's thread
  /// @param tls null for none. Clients need no certificate, whatever it says
  /// @param onOpen fills the pipeline of each new connection
  /// @throws IOException when the address cannot be bound
  public static OwnListener open(
      String name,
      String host,
      int port,
      @Nullable Supplier<TlsSettings> tls,
      Consumer<Channel> onOpen)
      throws IOException {
    CurrentTls encryption =
        tls == null
            ? null
            : new CurrentTls(
                tls, settings -> TlsChannels.accepting(settings.withoutClientAuth(name)));
    InetSocketAddress address =
        host.isEmpty() ? new InetSocketAddress(port) : new InetSocketAddress(host, port);
    if (address.isUnresolved()) {
      throw new UnknownHostException(
          "cannot listen on " + NetUtil.toSocketAddressString(host, port) + ": unknown host");
    }
    Transport transport = Transport.best();
    EventLoopGroup group =
        new MultiThreadIoEventLoopGroup(
            1, new DefaultThreadFactory(name, true), transport.handlers());
    ChannelGroup accepted = new DefaultChannelGroup(group.next(), true);
    TimeSlice slice = TimeSlice.yielding();
    ChannelFuture bound =
        new ServerBootstrap()
            .group(group)
            .channel(transport.serverChannel())
            .option(ChannelOption.SO_REUSEADDR, true)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childHandler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel connection) {
                    slice.askNow();
                    accepted.add(connection);
                    if (encryption != null) {
                      encryption.channels().encrypt(connection);
                    }
                    onOpen.accept(connection);
                  }
                })
            .bind(address)
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      group.shutdownGracefully(0, 0, TimeUnit.SECONDS);
      Throwable cause = bound.cause();
      BindException e =
          new BindException(
              "cannot listen on "
                  + NetUtil.toSocketAddressString(host, port)
                  + (cause == null ? "" : ": " + cause.getMessage()));
      e.initCause(cause);
      throw e;
    }
    return new OwnListener(group, bound.channel(), accepted);
  }

  public int port() {
    return ((InetSocketAddress) channel.localAddress()).getPort();
  }

  /// Closes all connections, too, and waits for it. Idempotent.
  @Override
  public synchronized void close() {
    if (group.isShuttingDown()) {
      return;
    }
    channel.close().awaitUninterruptibly();
    accepted.close().awaitUninterruptibly();
    group.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
  }
}
