package io.millrace.server.api.offload;

import io.millrace.network.request.ClientConnection;
import io.millrace.network.request.Request;
import io.millrace.runtime.EventLoop;
import io.millrace.security.ClientIdentity;

/// The connection of a request on a service loop. The handler's timers and callbacks use [#loop],
/// so they stay off the connection's loop, too.
record OffloadedConnection(ClientConnection origin, EventLoop loop) implements ClientConnection {
  static Request move(Request request, EventLoop loop) {
    return new Request(
        request.caller(),
        request.context(),
        new OffloadedConnection(request.connection(), loop),
        request.listener(),
        request.receivedMs());
  }

  @Override
  public String id() {
    return origin.id();
  }

  /// For reading only. It changes between requests, and the next one waits for this one.
  @Override
  public ClientIdentity identity() {
    return origin.identity();
  }

  @Override
  public void whenClosed(Object owner, Runnable step) {
    origin.loop().execute(() -> origin.whenClosed(owner, () -> loop.execute(step)));
  }

  @Override
  public void close() {
    origin.loop().execute(origin::close);
  }
}
