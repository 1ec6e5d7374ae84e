package io.millrace.acceptance.tier;

import io.millrace.acceptance.harness.Await;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// Relays HTTP on the loopback address, and swallows chosen requests. Their sender waits at a known
/// step.
final class Gate implements AutoCloseable {
  private final ServerSocket listener = new ServerSocket(0, 200, InetAddress.getLoopbackAddress());
  private volatile @Nullable String held;
  private volatile boolean caught;

  Gate(int serverPort) throws IOException {
    Thread.startVirtualThread(() -> accept(serverPort));
  }

  int port() {
    return listener.getLocalPort();
  }

  /// Runs `cause`, waits for a request that begins with `regex`, and runs `meanwhile`.
  void holding(String regex, Runnable cause, Runnable meanwhile) {
    caught = false;
    held = "(?s)" + regex + ".*";
    try {
      cause.run();
      Await.untilTrue("a request " + regex, () -> caught);
      meanwhile.run();
    } finally {
      held = null;
    }
  }

  private void accept(int serverPort) {
    try {
      while (true) {
        Socket client = listener.accept();
        Socket server = new Socket(InetAddress.getLoopbackAddress(), serverPort);
        Thread.startVirtualThread(() -> relay(client, server));
        Thread.startVirtualThread(() -> relay(server, client));
      }
    } catch (IOException _) {
      // The gate is closed.
    }
  }

  private void relay(Socket from, Socket to) {
    byte[] buffer = new byte[64 << 10];
    try (from;
        to) {
      to.setTcpNoDelay(true);
      for (int length; (length = from.getInputStream().read(buffer)) > 0; ) {
        if (held instanceof String regex
            && new String(buffer, 0, Math.min(length, 500), StandardCharsets.ISO_8859_1)
                .matches(regex)) {
          caught = true;
          from.getInputStream().transferTo(OutputStream.nullOutputStream());
          return;
        }
        to.getOutputStream().write(buffer, 0, length);
      }
    } catch (IOException _) {
      // One side has gone, and the other is closed with it.
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}
