package io.millrace.acceptance.links;

import io.millrace.acceptance.harness.LinkedNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;

/// A port that forwards to one cluster at a time, in place of a DNS name. As with DNS, moving it
/// leaves open connections alone.
final class BootstrapName implements AutoCloseable {
  private final ServerSocket listener = new ServerSocket(0, 100, InetAddress.getLoopbackAddress());
  private volatile int targetPort;

  BootstrapName(LinkedNode target) throws IOException {
    moveTo(target);
    Thread.startVirtualThread(this::accept);
  }

  String address() {
    return "127.0.0.1:" + listener.getLocalPort();
  }

  void moveTo(LinkedNode target) {
    targetPort = Integer.parseInt(target.node.bootstrap().split(":", 2)[1]);
  }

  private void accept() {
    try {
      while (true) {
        Socket client = listener.accept();
        Thread.startVirtualThread(() -> forward(client));
      }
    } catch (IOException _) {
      // The listener was closed.
    }
  }

  private void forward(Socket client) {
    try (client;
        var server = new Socket(InetAddress.getLoopbackAddress(), targetPort)) {
      Thread.startVirtualThread(() -> copy(client, server));
      copy(server, client);
    } catch (IOException _) {
      // The cluster is down: the client sees a disconnect.
    }
  }

  private static void copy(Socket from, Socket to) {
    try (to) {
      from.getInputStream().transferTo(to.getOutputStream());
    } catch (IOException _) {
      // Either side has disconnected.
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}
