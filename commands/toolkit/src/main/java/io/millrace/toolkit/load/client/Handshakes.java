package io.millrace.toolkit.load.client;

import io.millrace.toolkit.load.client.Leaders.Broker;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;

/// Limits a loop's concurrent handshakes with each broker before the load, when all clients connect
/// at once. A full accept queue drops connection attempts for a second or more, and Kafka's holds
/// 50. During the load each client connects independently, as separate processes would.
final class Handshakes {
  private static final int MAX_PER_BROKER = 8;

  private final Map<Broker, Waiting> brokers = new HashMap<>();
  private boolean hasChanged;

  private static final class Waiting {
    final Queue<Connection> queue = new ArrayDeque<>();
    int running;
  }

  void request(Connection connection) {
    of(connection).queue.add(connection);
    hasChanged = true;
  }

  void release(Connection connection) {
    of(connection).running--;
    hasChanged = true;
  }

  private Waiting of(Connection connection) {
    return brokers.computeIfAbsent(connection.broker, _ -> new Waiting());
  }

  void start(boolean isLimited) {
    if (hasChanged) {
      hasChanged = false;
      for (Waiting waiting : brokers.values()) {
        while ((!isLimited || waiting.running < MAX_PER_BROKER) && !waiting.queue.isEmpty()) {
          waiting.running++;
          waiting.queue.remove().connect();
        }
      }
    }
  }
}
