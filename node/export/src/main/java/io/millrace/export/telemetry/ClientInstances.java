package io.millrace.export.telemetry;

import io.millrace.runtime.Application;
import io.millrace.runtime.budget.Budget;
import io.millrace.runtime.budget.Charge;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;

/// Limits the client instances in Kafka's manager, which would keep thousands per connection until
/// they expire. Here a connection has one instance, if the budget admits it. Thread-safe.
final class ClientInstances {

  /// Kafka's manager keeps five sensors for each.
  static final int INSTANCE_BYTES = 8 << 10;

  private final Budget budget;
  private final Map<String, Charge> charges = new HashMap<>();
  private final Consumer<String> evict;
  private final Map<String, Uuid> byConnection = new HashMap<>();

  /// @param evict removes a connection's instance from the manager
  ClientInstances(Budget budget, Consumer<String> evict) {
    this.budget = budget;
    this.evict = evict;
  }

  synchronized boolean admit(String connection, Application application) {
    if (charges.computeIfAbsent(connection, _ -> budget.tryOpen(application, INSTANCE_BYTES))
        != null) {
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
    if (charges.remove(connection) instanceof Charge charge) {
      charge.close();
    }
    byConnection.remove(connection);
    evict.accept(connection);
  }
}
