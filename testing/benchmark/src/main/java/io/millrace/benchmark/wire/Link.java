package io.millrace.benchmark.wire;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;

/// The bytes of one connection of a load, encrypted or not. Waits only where its channel blocks.
public interface Link extends AutoCloseable {

  /// How the connections of a load come about: connected, encrypted, signed in.
  @FunctionalInterface
  interface Entrance {
    Link open() throws IOException;
  }

  /// Without encryption.
  static Link plain(InetSocketAddress address) throws IOException {
    return new PlainLink(connected(address));
  }

  /// A connection that does not wait for more to send.
  static SocketChannel connected(InetSocketAddress address) throws IOException {
    SocketChannel channel = SocketChannel.open(address);
    channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
    return channel;
  }

  SocketChannel channel();

  /// Reads what is there, as [SocketChannel#read(ByteBuffer)] does. There may be more where it
  /// fills `into`.
  int read(ByteBuffer into) throws IOException;

  /// Sends what remains of `from` and of earlier calls, and returns whether the socket took all of
  /// it.
  boolean write(ByteBuffer from) throws IOException;

  @Override
  void close() throws IOException;
}
