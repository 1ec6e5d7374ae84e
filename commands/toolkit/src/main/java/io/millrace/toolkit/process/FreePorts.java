package io.millrace.toolkit.process;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

/// Ports of the loopback address that nobody listens on now.
public final class FreePorts {
  private FreePorts() {}

  /// Chooses `count` of them. All are held at once while choosing, so that no two are equal.
  public static List<Integer> choose(int count) throws IOException {
    List<ServerSocket> held = new ArrayList<>();
    try {
      for (int i = 0; i < count; i++) {
        held.add(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
        reserve(held.getLast());
      }
      return held.stream().map(ServerSocket::getLocalPort).toList();
    } finally {
      for (ServerSocket socket : held) {
        socket.close();
      }
    }
  }

  /// Leaves a connection of the port in TIME_WAIT. For a minute, the kernel then assigns the port
  /// to no other process, while a server can still bind it explicitly.
  private static void reserve(ServerSocket server) throws IOException {
    try (var _ = new Socket(server.getInetAddress(), server.getLocalPort())) {
      server.accept().close();
    }
  }
}
