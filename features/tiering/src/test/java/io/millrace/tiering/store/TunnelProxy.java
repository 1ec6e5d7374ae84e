package io.millrace.tiering.store;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.common.utils.Utils;

/// An HTTP proxy that requires Basic authentication and tunnels to one local server.
final class TunnelProxy implements AutoCloseable {

  /// The request lines that it has accepted.
  final List<String> tunnels = new CopyOnWriteArrayList<>();

  private final ServerSocket listener = new ServerSocket(0, 5, InetAddress.ofLiteral("127.0.0.1"));
  private final InetSocketAddress target;
  private final String authorization;

  TunnelProxy(InetSocketAddress target, String userAndPassword) throws IOException {
    this.target = target;
    this.authorization =
        "Proxy-Authorization: Basic "
            + Base64.getEncoder().encodeToString(Utils.utf8(userAndPassword));
    Thread.startVirtualThread(this::accept);
  }

  int port() {
    return listener.getLocalPort();
  }

  private void accept() {
    while (!listener.isClosed()) {
      try (Socket client = listener.accept()) {
        serve(client);
      } catch (IOException _) {
        // The client or the listener was closed.
      }
    }
  }

  private void serve(Socket client) throws IOException {
    List<String> head =
        new BufferedReader(new InputStreamReader(client.getInputStream(), StandardCharsets.UTF_8))
            .lines()
            .takeWhile(line -> !line.isEmpty())
            .toList();
    if (!head.contains(authorization)) {
      client
          .getOutputStream()
          .write(
              Utils.utf8(
                  "HTTP/1.1 407 Denied\r\nProxy-Authenticate: Basic realm=test\r\n"
                      + "Connection: close\r\nContent-Length: 0\r\n\r\n"));
      return;
    }
    tunnels.add(head.getFirst());
    try (Socket server = new Socket(target.getAddress(), target.getPort())) {
      client.getOutputStream().write(Utils.utf8("HTTP/1.1 200 OK\r\n\r\n"));
      Thread.startVirtualThread(() -> forward(server, client));
      forward(client, server);
    }
  }

  private static void forward(Socket from, Socket to) {
    try {
      from.getInputStream().transferTo(to.getOutputStream());
    } catch (IOException _) {
      // One side has closed the tunnel.
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}
