package io.millrace.linking.tail;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.linking.host.BrokerCalls;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.remote.Requests;
import io.millrace.linking.state.BrokerOperations;
import io.millrace.linking.state.BrokerOperations.OffsetRewind;
import io.millrace.linking.state.BrokerOperations.TruncationPoint;
import io.millrace.peer.Leaders;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;

/// Sends truncation points to all group coordinators. Waiting points share a request, because each
/// request scans all groups.
final class RewindRequests {
  private static final int POINTS_PER_REQUEST = 1_000;

  private final LinkHost host;
  private final List<TruncationPoint> waiting = new ArrayList<>();
  private CompletableFuture<?> last = completedFuture(null);

  RewindRequests(LinkHost host) {
    this.host = host;
  }

  /// Completes when the lowered offsets are committed. Fails if any coordinator is unavailable.
  CompletableFuture<?> add(TruncationPoint point) {
    waiting.add(point);
    if (waiting.size() == 1) {
      last =
          last.handleAsync((_, _) -> takeWaiting(), host.loop())
              .thenCompose(points -> Requests.inChunks(points, POINTS_PER_REQUEST, this::send));
    }
    return last;
  }

  private List<TruncationPoint> takeWaiting() {
    List<TruncationPoint> points = List.copyOf(waiting);
    waiting.clear();
    return points;
  }

  private CompletableFuture<?> send(List<TruncationPoint> points) {
    Map<Integer, List<Integer>> byLeader = new TreeMap<>();
    Leaders.coordinators(host.image())
        .forEach(
            (shard, leader) -> byLeader.computeIfAbsent(leader, _ -> new ArrayList<>()).add(shard));
    if (byLeader.isEmpty()) {
      return completedFuture(null);
    }
    if (byLeader.containsKey(Leaders.NONE)) {
      throw Errors.COORDINATOR_NOT_AVAILABLE.exception(
          "Cannot rewind group offsets: a partition of __consumer_offsets has no leader.");
    }
    BrokerCalls brokers = host.brokers();
    // Share groups can block for long. Consumers that were rewound first would reread the old
    // records.
    return Requests.forAll(
            byLeader.keySet(),
            id ->
                brokers.call(
                    id, BrokerOperations.REWIND_OFFSETS, new OffsetRewind(List.of(), points)))
        .thenCompose(_ ->
            Requests.forAll(
                byLeader.entrySet(),
                led ->
                    brokers.call(
                        led.getKey(),
                        BrokerOperations.REWIND_OFFSETS,
                        new OffsetRewind(led.getValue(), points))))
        .thenCompose(_ ->
            brokers.call(
                brokers.coordinator(),
                BrokerOperations.OFFSETS_REWOUND,
                new OffsetRewind(List.of(), points)));
  }
}
