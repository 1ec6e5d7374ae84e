package io.millrace.coordination.transaction;

import io.millrace.peer.BrokerConnections;
import io.millrace.peer.PeerRequest;
import io.millrace.peer.Peers;
import io.millrace.peer.ResponseHandler;
import io.millrace.replication.region.RegionRoutes;
import io.millrace.replication.region.RoutedConnections;
import io.millrace.runtime.EventLoop;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.apache.kafka.image.MetadataImage;

/// Connections to other brokers, spread over the loops. Thread-safe.
///
/// All requests for one broker share a connection, because a broker with a region rejects a marker
/// that a later one has overtaken.
final class SpreadConnections {
  private record Lane(EventLoop loop, RoutedConnections connections) {}

  private final List<Lane> lanes;
  private final Map<Integer, Lane> byBroker = new ConcurrentHashMap<>();
  private final AtomicInteger assigned = new AtomicInteger();

  /// @param loops assigned to brokers in this order
  SpreadConnections(
      Peers peers,
      RegionRoutes routes,
      List<EventLoop> loops,
      String clientId,
      Supplier<MetadataImage> image) {
    lanes =
        loops.stream()
            .map(loop ->
                new Lane(
                    loop,
                    new RoutedConnections(
                        new BrokerConnections(peers, loop, clientId, image), loop, routes)))
            .toList();
  }

  EventLoop loopOf(int broker) {
    return laneOf(broker).loop;
  }

  /// @param handler runs on [#loopOf] the broker, possibly before this returns
  void send(int broker, PeerRequest request, int timeoutMs, ResponseHandler handler) {
    Lane lane = laneOf(broker);
    runOn(lane.loop, () -> lane.connections.send(broker, request, timeoutMs, handler));
  }

  static void runOn(EventLoop loop, Runnable step) {
    if (loop.inLoop()) {
      step.run();
    } else {
      loop.execute(step);
    }
  }

  private Lane laneOf(int broker) {
    return byBroker.computeIfAbsent(
        broker, _ -> lanes.get(assigned.getAndIncrement() % lanes.size()));
  }

  void close() {
    lanes.forEach(lane -> lane.loop.execute(lane.connections::close));
  }
}
