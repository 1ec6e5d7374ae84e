package io.millrace.peer;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.millrace.runtime.Clock;
import io.millrace.runtime.EventLoop;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.EpochEndOffset;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.image.MetadataImage;

/// Sends Kafka requests to brokers, with this node's credentials. Requests to the local broker use
/// a connection, too. Thread-safe.
///
/// A client has one connection to each broker, on which responses arrive in order. Slow requests
/// therefore need a client of their own. Futures complete on the client's loop. A request is sent
/// once, unless the caller wraps it in [#retry], and fails with [NoResponseException] if it gets no
/// response.
public final class BrokerClient implements AutoCloseable {
  private static final long RETRY_BACKOFF_NANOS = 200_000_000L;

  private final Clock clock;
  private final Supplier<MetadataImage> image;
  private final EventLoop loop;
  private final EventLoop connectionLoop;
  private final BrokerConnections connections;
  private final int timeoutMs;

  /// @param image has the brokers' endpoints and the partitions' leaders
  /// @param loop also runs the connections if it is a connection loop
  /// @param timeoutMs for each request, including the time to connect
  public BrokerClient(
      Peers peers, String clientId, Supplier<MetadataImage> image, EventLoop loop, int timeoutMs) {
    List<EventLoop> connectionLoops = peers.world().loops();
    this.clock = peers.world().clock();
    this.image = image;
    this.loop = loop;
    this.connectionLoop = connectionLoops.contains(loop) ? loop : peers.world().internalLoop();
    this.connections = new BrokerConnections(peers, connectionLoop, clientId, image);
    this.timeoutMs = timeoutMs;
  }

  /// See [BrokerConnections#withListenerFallback].
  public BrokerClient withListenerFallback() {
    connections.withListenerFallback();
    return this;
  }

  public CompletableFuture<ApiMessage> send(int broker, ApiMessage request) {
    return send(broker, PeerRequest.of(request));
  }

  public <R> CompletableFuture<R> send(int broker, ApiMessage request, Class<R> response) {
    return send(broker, request).thenApply(response::cast);
  }

  public CompletableFuture<ApiMessage> send(int broker, PeerRequest request) {
    return exchange(
        "broker " + broker,
        ResponseReader.copying(request.api()),
        handler -> connections.send(broker, request, timeoutMs, handler));
  }

  /// Sends to a broker of another cluster.
  ///
  /// @param reader runs on the connection's loop
  public CompletableFuture<ApiMessage> send(
      Node broker, PeerRequest request, int requestTimeoutMs, ResponseReader reader) {
    return exchange(
        "broker " + broker.id(),
        reader,
        handler -> connections.send(broker, timeoutMs, request, requestTimeoutMs, handler));
  }

  private CompletableFuture<ApiMessage> exchange(
      String target, ResponseReader reader, Consumer<ResponseHandler> send) {
    CompletableFuture<ApiMessage> response = new CompletableFuture<>();
    ResponseHandler handler =
        ResponseHandler.parsed(
            reader,
            message -> runOn(loop, () -> response.complete(message)),
            failure ->
                runOn(
                    loop,
                    () ->
                        response.completeExceptionally(new NoResponseException(target, failure))));
    runOn(connectionLoop, () -> send.accept(handler));
    return response;
  }

  private static void runOn(EventLoop target, Runnable step) {
    if (target.inLoop()) {
      step.run();
    } else {
      target.execute(step);
    }
  }

  /// Sends one ListOffsets request to each leader. Never fails: each partition has its own result.
  ///
  /// @param timestamps a time, or one of the constants in `ListOffsetsRequest`
  public CompletableFuture<Map<TopicPartition, ListedOffset>> listOffsets(
      Map<TopicPartition, Long> timestamps, IsolationLevel isolation) {
    MetadataImage current = image.get();
    Map<Integer, Map<TopicPartition, Long>> byLeader = new TreeMap<>();
    timestamps.forEach((partition, timestamp) ->
        byLeader
            .computeIfAbsent(Leaders.of(current, partition), _ -> new LinkedHashMap<>())
            .put(partition, timestamp));
    List<CompletableFuture<Map<TopicPartition, ListedOffset>>> parts = new ArrayList<>();
    byLeader.forEach((leader, led) ->
        parts.add(
            send(leader, PartitionRequests.listOffsets(led, isolation))
                .thenApply(ListedOffset::parse)
                .handle((found, failure) -> ListedOffset.complete(led.keySet(), found, failure))));
    return CompletableFuture.allOf(parts.toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> {
          Map<TopicPartition, ListedOffset> all = new LinkedHashMap<>();
          parts.forEach(part -> all.putAll(part.resultNow()));
          return all;
        });
  }

  public CompletableFuture<Map<TopicPartition, ListedOffset>> listOffsets(
      Collection<TopicPartition> partitions, long timestamp, IsolationLevel isolation) {
    return listOffsets(PartitionRequests.at(partitions, timestamp), isolation);
  }

  /// Asks the leader where a leader epoch ends. The offset is -1 if its log has not reached it.
  public CompletableFuture<EpochEndOffset> endOfEpoch(TopicPartition partition, int epoch) {
    return send(
            Leaders.of(image.get(), partition),
            PartitionRequests.endOfEpoch(partition, epoch, -1),
            OffsetForLeaderEpochResponseData.class)
        .thenApply(response -> response.topics().iterator().next().partitions().getFirst());
  }

  /// Appends with `acks=all` at the leader, which is found by the topic id.
  ///
  /// @param ackTimeoutMs how long the leader waits for its followers
  public CompletableFuture<PartitionProduceResponse> produce(
      TopicIdPartition partition, MemoryRecords records, int ackTimeoutMs) {
    return send(
            Leaders.of(image.get(), partition),
            PartitionRequests.produce(partition, records, ackTimeoutMs),
            ProduceResponseData.class)
        .thenApply(
            response -> response.responses().iterator().next().partitionResponses().getFirst());
  }

  /// Runs idempotent work on the loop, and repeats it after each retriable error until the period
  /// has passed. Each attempt should look up its leaders and coordinators again.
  public <T> CompletableFuture<T> retry(int periodMs, Supplier<CompletableFuture<T>> work) {
    return retryUntil(clock.nanos() + MILLISECONDS.toNanos(periodMs), work);
  }

  private <T> CompletableFuture<T> retryUntil(
      long deadlineNanos, Supplier<CompletableFuture<T>> work) {
    return CompletableFuture.supplyAsync(work, loop)
        .thenCompose(started -> started)
        .exceptionallyComposeAsync(
            failure -> {
              if (!(Errors.maybeUnwrapException(failure) instanceof RetriableException)
                  || clock.nanos() >= deadlineNanos) {
                return CompletableFuture.failedFuture(failure);
              }
              CompletableFuture<Void> backoff = new CompletableFuture<>();
              loop.schedule(RETRY_BACKOFF_NANOS, () -> backoff.complete(null));
              return backoff.thenCompose(_ -> retryUntil(deadlineNanos, work));
            },
            loop);
  }

  /// Passes the outcome to a callback in a later step of the loop. A future would swallow the
  /// callback's exceptions; here they reach the loop's fault handler.
  public <T> void onComplete(
      CompletableFuture<T> future, Consumer<T> onResult, Consumer<Throwable> onFailure) {
    var _ =
        future.whenComplete((result, failure) ->
            loop.execute(
                failure == null
                    ? () -> onResult.accept(result)
                    : () -> onFailure.accept(Errors.maybeUnwrapException(failure))));
  }

  /// Fails the pending requests to a broker of another cluster. The next request reconnects.
  public void disconnect(Node broker) {
    runOn(connectionLoop, () -> connections.disconnect(broker));
  }

  /// Fails all pending requests. The next request reconnects.
  public void disconnectAll() {
    runOn(connectionLoop, connections::disconnectAll);
  }

  /// Fails pending and later requests.
  @Override
  public void close() {
    runOn(connectionLoop, connections::close);
  }
}
