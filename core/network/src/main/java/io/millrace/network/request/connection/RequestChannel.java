package io.millrace.network.request.connection;

import io.millrace.network.request.ClientConnection;
import io.millrace.network.request.message.Traffic;
import org.jspecify.annotations.Nullable;

/// A connection as a [WireHandler] and its [Answer]s see it. Confined to the connection's loop.
public interface RequestChannel extends ClientConnection {
  LoopContext context();

  ListenerSettings listener();

  boolean isClosed();

  /// Whether the client is another node.
  boolean isNode();

  /// Gives the response to the current request the next place. It waits there for [#wake].
  void enqueue(Answer answer);

  /// Calls [Answer#tryComplete] as soon as all earlier responses are encoded, and encodes the
  /// response if it is complete. If the connection has closed, the response is discarded.
  void wake(Answer answer);

  /// Like [#wake], but on a busy loop in the application's turn. One append, sync or frame can wake
  /// the requests of thousands of connections.
  void wakeInTurn(Answer answer);

  /// Ends a handler's [Progress.Wait]. Not for use within the handler.
  void resume(Pause reason);

  /// Throttles the client for so long after the current request, whatever its quotas.
  void throttleFor(long nanos);

  /// Records what the body of a Produce or Fetch request has shown.
  void onTraffic(Traffic seen);

  /// This broker is isolated, and has responded to a write with an error.
  void onIsolatedWrite();

  /// Refuses the current request by a disconnect. Earlier writes get their responses first, or the
  /// client would repeat them: Kafka does not read a request until it has responded to the last
  /// one.
  void closeAfterWrites();

  /// Closes a connection whose client does not follow the protocol.
  void closeMalformed(@Nullable String problem);

  /// The state that handlers keep with the connection; null at first.
  @Nullable Object attachment();

  void attach(Object kept);
}
