package io.millrace.acceptance.harness;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.ThreadLocalRandom;

/// A port that forwards to one cluster at a time, in place of a DNS name. As with DNS, moving it
/// leaves open connections alone.
public final class BootstrapName implements AutoCloseable {
  private final ServerSocket listener = new ServerSocket(0, 100, InetAddress.getLoopbackAddress());
  private volatile String servers;

  /// @param servers as in `bootstrap.servers`; each connection goes to any one of them
  public BootstrapName(String servers) throws IOException {
    this.servers = servers;
    Thread.startVirtualThread(this::accept);
  }

  public String address() {
    return "127.0.0.1:" + listener.getLocalPort();
  }

  public void moveTo(String servers) {
    this.servers = servers;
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
    String[] all = servers.split(",");
    String[] target = all[ThreadLocalRandom.current().nextInt(all.length)].split(":", 2);
    try (client;
        var server = new Socket(target[0], Integer.parseInt(target[1]))) {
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
