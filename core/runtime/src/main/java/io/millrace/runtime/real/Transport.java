package io.millrace.runtime.real;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.channel.unix.Errors;
import java.io.IOException;
import java.net.ConnectException;
import org.jspecify.annotations.Nullable;

/// How loops and sockets talk to the kernel. (io_uring was tried: no gain for produce, and dear for
/// file regions, which it splices in kernel threads.)
enum Transport {
  EPOLL {
    @Override
    IoHandlerFactory handlers() {
      return EpollIoHandler.newFactory();
    }

    @Override
    Class<? extends Channel> channel() {
      return EpollSocketChannel.class;
    }

    @Override
    Class<? extends ServerChannel> serverChannel() {
      return EpollServerSocketChannel.class;
    }

    @Override
    void limitUnsentBytes(ServerBootstrap server) {
      server.childOption(EpollChannelOption.TCP_NOTSENT_LOWAT, (long) MAX_UNSENT_BYTES);
    }

    /// Netty keeps the error number to itself and tells it only within its message, which ends in
    /// the system's language. So Netty is asked what it says of a refusal, on both of its ways.
    @Override
    boolean isRefusal(ConnectException failure) {
      Throwable told = failure.getCause() == null ? failure : failure.getCause();
      String message = String.valueOf(told.getMessage());
      return message.equals(refusal("finishConnect")) || message.equals(refusal("connect"));
    }

    private static @Nullable String refusal(String call) {
      try {
        Errors.handleConnectErrno(call, Errors.ERROR_ECONNREFUSED_NEGATIVE);
        return null;
      } catch (IOException refused) {
        return refused.getMessage();
      }
    }
  },
  NIO {
    @Override
    IoHandlerFactory handlers() {
      return NioIoHandler.newFactory();
    }

    @Override
    Class<? extends Channel> channel() {
      return NioSocketChannel.class;
    }

    @Override
    Class<? extends ServerChannel> serverChannel() {
      return NioServerSocketChannel.class;
    }

    /// The JDK has other classes for other reasons, except for the kernel's own time-out, which
    /// comes later than any of ours.
    @Override
    boolean isRefusal(ConnectException failure) {
      return true;
    }
  };

  /// About Kafka's default send buffer, which the kernel doubles.
  static final int MAX_UNSENT_BYTES = 256 * 1024;

  /// Linux grows a send buffer to 4 MiB. Some hundred stalled readers would then exhaust the host's
  /// TCP memory, which throttles all of its sockets. The bytes in flight remain unlimited.
  void limitUnsentBytes(ServerBootstrap server) {}

  abstract IoHandlerFactory handlers();

  abstract Class<? extends Channel> channel();

  abstract Class<? extends ServerChannel> serverChannel();

  /// Whether a connection has failed because the other machine refused it.
  abstract boolean isRefusal(ConnectException failure);

  /// The native one where its library loads.
  static Transport best() {
    return Epoll.isAvailable() ? EPOLL : NIO;
  }
}
