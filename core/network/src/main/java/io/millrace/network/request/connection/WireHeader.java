package io.millrace.network.request.connection;

import io.millrace.runtime.Invariant;
import io.millrace.security.Caller;
import org.jspecify.annotations.Nullable;

/// A request's header as it stands in front of a [WireHandler]'s body. One instance a connection,
/// overwritten by the next request.
public final class WireHeader {

  short version;
  int correlationId;
  boolean followerFetch;
  boolean fromNode;
  @Nullable String clientId;
  @Nullable Caller caller;

  /// The body has shown it to be the Fetch of a follower, which is counted apart.
  ///
  /// @param authorized whether the client has the permission of a node
  public void markFollowerFetch(boolean authorized) {
    fromNode = authorized;
    followerFetch = true;
  }

  public short version() {
    return version;
  }

  public int correlationId() {
    return correlationId;
  }

  /// The client. Immutable: may be kept beyond the request.
  public Caller caller() {
    return Invariant.present(caller, "caller");
  }

  /// As the client calls itself; null when it does not.
  public @Nullable String clientId() {
    return clientId;
  }
}
