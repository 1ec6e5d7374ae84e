package io.millrace.benchmark.floor;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;

/// The program: one thread and one selector.
public final class Floor {
  private Floor() {}

  /// @param args a port of the loopback interface, and a directory
  public static void main(String[] args) throws IOException {
    FloorTopics topics = new FloorTopics(Path.of(args[1]));
    try (Selector selector = Selector.open();
        ServerSocketChannel listener = ServerSocketChannel.open()) {
      listener.bind(
          new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(args[0])));
      listener.configureBlocking(false).register(selector, SelectionKey.OP_ACCEPT);
      while (true) {
        selector.select();
        for (SelectionKey key : selector.selectedKeys()) {
          if (key.attachment() instanceof FloorConnection connection) {
            serve(key, connection);
          } else {
            SocketChannel socket =
                listener.accept().setOption(StandardSocketOptions.TCP_NODELAY, true);
            socket
                .configureBlocking(false)
                .register(selector, SelectionKey.OP_READ, new FloorConnection(socket, topics));
          }
        }
        selector.selectedKeys().clear();
      }
    }
  }

  private static void serve(SelectionKey key, FloorConnection connection) throws IOException {
    if (key.isReadable() && !connection.receive()) {
      key.channel().close();
    } else {
      key.interestOps(connection.send() ? SelectionKey.OP_READ : SelectionKey.OP_WRITE);
    }
  }
}
