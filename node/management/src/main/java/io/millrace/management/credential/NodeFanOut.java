package io.millrace.management.credential;

import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.api.KafkaTransport;
import io.millrace.admin.api.Operation;
import io.millrace.metadata.QuorumNode;
import io.millrace.peer.NoResponseException;
import io.millrace.peer.PeerConnection;
import io.millrace.peer.PeerObserver;
import io.millrace.peer.PeerRequest;
import io.millrace.peer.Peers;
import io.millrace.peer.ResponseHandler;
import io.millrace.runtime.EventLoop;
import io.millrace.spi.management.BrokerFanOut;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.image.ClusterImage;

/// Calls an internal operation on all brokers and dedicated controllers. Thread-safe.
///
/// @param loop a connection loop
public record NodeFanOut(
    BrokerFanOut brokers, Peers controllers, QuorumNode quorum, EventLoop loop) {
  public static final int TIMEOUT_MS = 3_000;

  /// Never fails: a node's failure is part of the report.
  <Q, T> CompletableFuture<ClusterReport<T>> collect(
      Operation<Q, ClusterReport<T>> operation, Q request, Function<Q, CompletionStage<T>> local) {
    CompletableFuture<ClusterReport<T>> all = brokers.collect(operation, request, local);
    ClusterImage cluster = quorum.image().cluster();
    // The registrations of former controllers remain.
    Set<Integer> voters = quorum.raft().voterIds();
    for (int id : new TreeSet<>(voters.isEmpty() ? cluster.controllers().keySet() : voters)) {
      if (!cluster.brokers().containsKey(id)
          && quorum.controllers().locate(id) instanceof Node node) {
        all =
            all.thenCombine(
                call(node, operation, request),
                (report, added) -> {
                  report.brokers().putAll(added.brokers());
                  report.unavailable().putAll(added.unavailable());
                  return report;
                });
      }
    }
    return all;
  }

  private <Q, T> CompletableFuture<ClusterReport<T>> call(
      Node node, Operation<Q, ClusterReport<T>> operation, Q request) {
    var response = new CompletableFuture<ApiMessage>();
    PeerConnection connection =
        controllers.connection(
            node.host(), node.port(), loop, "management", TIMEOUT_MS, 1, PeerObserver.NONE);
    loop.execute(() ->
        connection.send(
            PeerRequest.of(KafkaTransport.read(operation, request)),
            TIMEOUT_MS,
            ResponseHandler.parsed(
                ApiKeys.DESCRIBE_CONFIGS,
                response::complete,
                failure ->
                    response.completeExceptionally(
                        new NoResponseException("controller " + node.id(), failure)))));
    return response
        .whenCompleteAsync((_, _) -> connection.close(), loop)
        .thenApply(it -> KafkaTransport.response(operation, (DescribeConfigsResponseData) it))
        .exceptionally(failure ->
            new ClusterReport<>(
                new TreeMap<>(),
                new TreeMap<>(Map.of(node.id(), BrokerFanOut.reason(node.id(), failure)))));
  }
}
