package io.millrace.management.metrics;

import io.millrace.network.request.connection.LoopConnections;
import io.millrace.network.request.connection.LoopContext;
import io.millrace.network.request.connection.Pause;
import io.millrace.network.request.connection.ResponseQueue;
import io.millrace.network.request.connection.WireConnection;
import io.millrace.network.request.traffic.ConnectionCounts;
import io.millrace.network.request.traffic.LoopTraffic;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.ApiKeys;

/// What the loops that serve connections have counted, added up. A monitor while it is gathered.
final class LoopFigures {

  private final LoopTraffic traffic = new LoopTraffic();
  private final ConnectionCounts connections = new ConnectionCounts();
  private final int[] pauses = new int[Pause.values().length];
  private long heldBytes;
  private int waitingProduces;
  private int waitingFetches;
  private int queuedRequests;
  private int queuedResponses;
  private int missing;

  private LoopFigures(int loops) {
    missing = loops;
  }

  /// Asks every loop for a copy, by message.
  ///
  /// @param then gets the sum, on the loop that answers last
  static void gather(List<LoopConnections> loops, Consumer<LoopFigures> then) {
    LoopFigures sum = new LoopFigures(loops.size());
    for (LoopConnections loop : loops) {
      Runnable finish =
          () -> {
            if (sum.add(loop.context())) {
              then.accept(sum);
            }
          };
      loop.context().mailbox().post(() -> loop.scan(sum::count, finish));
    }
  }

  private synchronized void count(WireConnection connection) {
    connections.addOpen(connection.software());
    connection.pauses().reasons().forEach(reason -> pauses[reason.ordinal()]++);
    ResponseQueue responses = connection.responses();
    if (!responses.isEmpty()) {
      waitingProduces += responses.waiting(ApiKeys.PRODUCE.id);
      waitingFetches += responses.waiting(ApiKeys.FETCH.id);
      queuedRequests += responses.queuedRequests();
      queuedResponses += responses.queuedResponses();
    }
  }

  /// @return whether it was the last one
  private synchronized boolean add(LoopContext loop) {
    traffic.add(loop.traffic());
    connections.add(loop.counts());
    heldBytes += loop.heldBytes();
    return --missing == 0;
  }

  synchronized LoopTraffic traffic() {
    return traffic;
  }

  synchronized ConnectionCounts connections() {
    return connections;
  }

  /// Connections by [Pause#ordinal].
  synchronized int[] pauses() {
    return pauses;
  }

  synchronized int waitingProduces() {
    return waitingProduces;
  }

  synchronized int waitingFetches() {
    return waitingFetches;
  }

  synchronized long heldBytes() {
    return heldBytes;
  }

  /// As in Kafka, only the first unhandled request of a connection counts.
  synchronized int queuedRequests() {
    return queuedRequests + pauses[Pause.SCHEDULED.ordinal()];
  }

  synchronized int queuedResponses() {
    return queuedResponses;
  }
}
