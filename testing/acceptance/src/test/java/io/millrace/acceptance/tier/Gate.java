package io.millrace.acceptance.tier;

import io.millrace.acceptance.harness.Await;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Relays HTTP on the loopback address, and swallows chosen requests. Their sender waits at a known
/// step. It can also answer S3's listings with earlier responses.
final class Gate implements AutoCloseable {
  private final ServerSocket listener = new ServerSocket(0, 200, InetAddress.getLoopbackAddress());
  private volatile @Nullable String held;
  private volatile boolean caught;
  private final int serverPort;
  private volatile Duration listingAge = Duration.ZERO;

  /// By request line.
  private final Map<String, Response> listings = new ConcurrentHashMap<>();

  private record Response(long nanos, byte[] bytes) {}

  Gate(int serverPort) throws IOException {
    this.serverPort = serverPort;
    Thread.startVirtualThread(this::accept);
  }

  /// Serves stale listings for trials by hand, and prints its port.
  ///
  /// @param args the server's port, and the greatest age of a listing in seconds
  static void main(String[] args) throws IOException, InterruptedException {
    try (var gate = new Gate(Integer.parseInt(args[0]))) {
      gate.delayListings(Duration.ofSeconds(Long.parseLong(args[1])));
      System.out.println(gate.port());
      Thread.currentThread().join();
    }
  }

  /// From now on, the response to a listing is repeated for this long.
  void delayListings(Duration age) {
    listingAge = age;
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

  private void accept() {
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
        String head = new String(buffer, 0, Math.min(length, 8192), StandardCharsets.ISO_8859_1);
        if (listingAge.isPositive() && head.matches("(?s)GET \\S+list-type=2.*\r\n\r\n")) {
          from.getOutputStream().write(list(head));
          return;
        }
        if (held instanceof String regex && head.matches(regex)) {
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

  /// The server closes the connection after its response, which is how that ends.
  private byte[] list(String request) throws IOException {
    String line = request.lines().findFirst().orElseThrow();
    if (listings.get(line) instanceof Response earlier
        && System.nanoTime() - earlier.nanos < listingAge.toNanos()) {
      return earlier.bytes;
    }
    try (var server = new Socket(InetAddress.getLoopbackAddress(), serverPort)) {
      String closing =
          request.replaceFirst("(?im)^connection:.*\r\n", "").strip()
              + "\r\nConnection: close\r\n\r\n";
      server.getOutputStream().write(closing.getBytes(StandardCharsets.ISO_8859_1));
      var response = new Response(System.nanoTime(), server.getInputStream().readAllBytes());
      listings.put(line, response);
      return response.bytes;
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}
