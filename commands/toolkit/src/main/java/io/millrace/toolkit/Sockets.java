package io.millrace.toolkit;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

/// Blocking connections for commands that use no Kafka client.
public final class Sockets {

  private Sockets() {}

  /// Connects to the first address of `host` that accepts.
  ///
  /// @param timeoutMs for each address
  /// @throws IOException the first address's failure, if all fail
  public static Socket connect(String host, int port, int timeoutMs) throws IOException {
    List<IOException> failures = new ArrayList<>();
    for (InetAddress address : InetAddress.getAllByName(host)) {
      var socket = new Socket();
      try {
        socket.connect(new InetSocketAddress(address, port), timeoutMs);
        return socket;
      } catch (IOException e) {
        socket.close();
        failures.add(e);
      }
    }
    throw failures.getFirst();
  }
}
