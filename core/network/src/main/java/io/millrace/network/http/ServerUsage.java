package io.millrace.network.http;

import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;

/// Counts a server's connections and buffered request bodies. Confined to the server's loop.
final class ServerUsage {

  private final Limits limits;
  private final Map<InetAddress, Integer> connectionsByClient = new HashMap<>();
  private int connections;
  private long bodyBytes;

  ServerUsage(Limits limits) {
    this.limits = limits;
  }

  /// Counts the connection in either case, and returns whether it is within the limits.
  boolean addConnection(InetAddress client) {
    int ofClient = connectionsByClient.merge(client, 1, Integer::sum);
    return ++connections <= limits.connections() && ofClient <= limits.connectionsOfOne();
  }

  void removeConnection(InetAddress client) {
    connections--;
    connectionsByClient.computeIfPresent(client, (_, count) -> count == 1 ? null : count - 1);
  }

  /// Returns false, and reserves nothing, if the bytes would exceed the limit.
  boolean reserveBody(int bytes) {
    if (bodyBytes + bytes > limits.bodiesBytes()) {
      return false;
    }
    bodyBytes += bytes;
    return true;
  }

  void releaseBody(int bytes) {
    bodyBytes -= bytes;
  }
}
