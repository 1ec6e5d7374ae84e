package io.millrace.runtime;

import java.io.IOException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Stream sockets. Thread-safe.
public interface Network {

  /// Connections that wait to be accepted where nobody says how many may.
  int DEFAULT_BACKLOG = 1024;

  /// Listens on `host` (empty: all addresses) and `port` (0: any free one) and gives every accepted
  /// connection, with a handler of its own, to one of the world's loops in turn.
  ///
  /// @param backlog connections that the kernel keeps until they are accepted; it may have a lower
  ///   bound of its own
  /// @throws IOException when the address cannot be bound; the message names it
  Acceptor listen(String host, int port, int backlog, Supplier<ConnectionHandler> handlers)
      throws IOException;

  /// The same with encrypted connections, where `tls` is given. A network that nobody can listen in
  /// on, as the virtual one, need not encrypt.
  ///
  /// @param tls asked for each connection, so that certificates may change; the same settings come
  ///   as the same object
  /// @throws IOException also when `tls` cannot be used
  default Acceptor listen(
      String host,
      int port,
      int backlog,
      @Nullable Supplier<TlsSettings> tls,
      Supplier<ConnectionHandler> handlers)
      throws IOException {
    return listen(host, port, backlog, handlers);
  }

  /// The same with the listening socket and all its connections on one loop.
  default Acceptor listenOn(
      EventLoop loop,
      String host,
      int port,
      int backlog,
      @Nullable Supplier<TlsSettings> tls,
      Supplier<ConnectionHandler> handlers)
      throws IOException {
    throw new UnsupportedOperationException("this network only serves the connection loops");
  }

  /// The same with a backlog of [#DEFAULT_BACKLOG].
  default Acceptor listen(String host, int port, Supplier<ConnectionHandler> handlers)
      throws IOException {
    return listen(host, port, DEFAULT_BACKLOG, handlers);
  }

  /// Connects on `loop`, a connection or service loop. The handler gets `onOpen`, or `onClose` with
  /// the reason: a refused connection arrives as [java.net.ConnectException] and nothing else does,
  /// silence for `timeoutMs` as [java.net.SocketTimeoutException]. Each address of a host name is
  /// tried, with its own timeout.
  void connect(EventLoop loop, String host, int port, int timeoutMs, ConnectionHandler handler);

  /// The same with an encrypted connection, where `tls` is given. The handler gets `onOpen` before
  /// the handshake; what it sends waits for that.
  default void connect(
      EventLoop loop,
      String host,
      int port,
      int timeoutMs,
      @Nullable Supplier<TlsSettings> tls,
      ConnectionHandler handler) {
    connect(loop, host, port, timeoutMs, handler);
  }

  /// A listening socket.
  interface Acceptor extends AutoCloseable {

    int port();

    /// Stops accepting and starts again: what comes meanwhile waits in the kernel's backlog. A few
    /// that are being accepted at this moment may still come. Any thread; never waits.
    void setAccepting(boolean accepting);

    /// Stops accepting and returns when the port is free; accepted connections live on.
    @Override
    void close();
  }
}
