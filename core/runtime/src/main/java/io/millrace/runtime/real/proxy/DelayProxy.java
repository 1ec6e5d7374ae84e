package io.millrace.runtime.real.proxy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Forwards one loopback port to another, with a fixed delay in each direction. Thread-safe.
///
/// The proxy terminates TCP, so it emulates neither the handshake's round trip nor the congestion
/// window. During a cut, connections are accepted and stay silent.
public final class DelayProxy implements AutoCloseable {
  private final int port;
  private final int targetPort;
  private final Duration delay;
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
  private @Nullable ServerSocket listener;
  private boolean cut;

  /// Refuses connections until [#listen] is called.
  public DelayProxy(int port, int targetPort, Duration delay) {
    this.port = port;
    this.targetPort = targetPort;
    this.delay = delay;
  }

  /// Starts accepting connections. Idempotent.
  public synchronized void listen() throws IOException {
    if (listener == null) {
      var bound = new ServerSocket(port, 0, InetAddress.getLoopbackAddress());
      listener = bound;
      Thread.startVirtualThread(() -> accept(bound));
    }
  }

  /// Refuses new connections, like the port of a dead process.
  public synchronized void refuse() throws IOException {
    if (listener != null) {
      listener.close();
      listener = null;
    }
  }

  /// A cut holds back all bytes and disconnects. They arrive when it ends, as retransmissions
  /// would.
  public synchronized void setCut(boolean cut) {
    this.cut = cut;
    notifyAll();
  }

  synchronized void awaitHealed() throws InterruptedException {
    while (cut) {
      wait();
    }
  }

  private void accept(ServerSocket bound) {
    while (!bound.isClosed()) {
      try {
        Socket client = bound.accept();
        sockets.add(client);
        Thread.startVirtualThread(() -> forward(client));
      } catch (IOException _) {
        // The listener was closed, or the client disconnected first.
      }
    }
  }

  private void forward(Socket client) {
    var server = new Socket();
    sockets.add(server);
    try (client;
        server) {
      awaitHealed();
      server.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), targetPort));
      client.setTcpNoDelay(true);
      server.setTcpNoDelay(true);
      Thread responses = Thread.startVirtualThread(new DelayedStream(server, client, delay, this));
      new DelayedStream(client, server, delay, this).run();
      responses.join();
    } catch (IOException _) {
      // The target is down: the client sees a disconnect.
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } finally {
      sockets.remove(client);
      sockets.remove(server);
    }
  }

  @Override
  public void close() throws IOException {
    refuse();
    for (Socket socket : sockets) {
      socket.close();
    }
    setCut(false);
  }
}
