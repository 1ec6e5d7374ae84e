package io.millrace.network.request;

import io.millrace.runtime.EventLoop;
import io.millrace.security.ClientIdentity;
import io.millrace.security.SaslSession;
import org.jspecify.annotations.Nullable;

/// What a handler may know and say of the connection that a request came in on. Belongs to its
/// loop: all methods but [#loop] and [#id] are called there.
public interface ClientConnection {

  /// The loop that handlers are called on.
  EventLoop loop();

  /// Unique within the node; the same text that Kafka prints for a connection.
  String id();

  /// What is known of the client.
  ClientIdentity identity();

  /// How far the client is with signing in. Null on a listener without SASL.
  default @Nullable SaslSession sasl() {
    return null;
  }

  /// A client could not sign in.
  ///
  /// @param reason for the operator
  /// @return whether the log is to tell of it; else it does later, in a sum
  default boolean refused(String reason) {
    return true;
  }

  /// A step of the request that a worker does: its time counts for the client, who may have a
  /// quota.
  default Runnable counted(Runnable step) {
    return step;
  }

  /// Runs `step` on the loop when the connection is gone. It replaces an earlier step of the same
  /// owner.
  default void whenClosed(Object owner, Runnable step) {}

  /// The most record bytes that the client's quota allows in one response.
  default int maxFetchBytes() {
    return Integer.MAX_VALUE;
  }

  /// Hangs up, once the responses that were given are sent.
  void close();
}
