package io.millrace.export.telemetry;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;

/// Limits the client instances in Kafka's manager, which would keep thousands per connection until
/// they expire. Here a connection has one instance, and the connections are limited. Thread-safe.
final class ClientInstances {

  private final long maxClients;
  private final Consumer<String> evict;
  private final Map<String, Uuid> byConnection = new HashMap<>();

  /// @param evict removes a connection's instance from the manager
  ClientInstances(long maxClients, Consumer<String> evict) {
    this.maxClients = maxClients;
    this.evict = evict;
  }

  synchronized boolean admit(String connection) {
    if (byConnection.size() < maxClients) {
      byConnection.putIfAbsent(connection, Uuid.ZERO_UUID);
    }
    return byConnection.containsKey(connection);
  }

  /// Call before the manager processes a request of this instance.
  synchronized void beforeRequest(String connection, Uuid instance) {
    if (!instance.equals(byConnection.get(connection)) || instance.equals(Uuid.ZERO_UUID)) {
      evict.accept(connection);
    }
  }

  /// Call afterwards, with the id that the manager used. The connection may have closed meanwhile.
  synchronized void afterRequest(String connection, Uuid instance) {
    if (byConnection.replace(connection, instance) == null) {
      evict.accept(connection);
    }
  }

  synchronized void onClosed(String connection) {
    byConnection.remove(connection);
    evict.accept(connection);
  }
}
