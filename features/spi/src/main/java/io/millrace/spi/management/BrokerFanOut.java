package io.millrace.spi.management;

import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.api.KafkaTransport;
import io.millrace.admin.api.Operation;
import io.millrace.network.request.ErrorResponses;
import io.millrace.peer.BrokerClient;
import io.millrace.peer.Peers;
import io.millrace.runtime.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.BrokerNotAvailableException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.ResourceNotFoundException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.metadata.BrokerRegistration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends requests to other brokers, over one connection each. Responses on a connection arrive in
/// order, so slow operations need their own instance. Thread-safe.
public final class BrokerFanOut implements AutoCloseable {

  public static final String UNSUPPORTED = ClusterReport.UNSUPPORTED;

  private static final Logger LOG =
      LoggerFactory.getLogger("io.millrace.network.management.BrokerFanOut");

  private final int nodeId;
  private final Supplier<MetadataImage> image;
  private final Peers peers;
  private final EventLoop loop;
  private final BrokerClient client;
  private final int timeoutMs;

  /// @param loop decodes responses and completes the results
  public BrokerFanOut(
      int nodeId, Supplier<MetadataImage> image, Peers peers, EventLoop loop, int timeoutMs) {
    this(nodeId, "management-" + nodeId, image, peers, loop, timeoutMs);
  }

  private BrokerFanOut(
      int nodeId,
      String clientId,
      Supplier<MetadataImage> image,
      Peers peers,
      EventLoop loop,
      int timeoutMs) {
    this.nodeId = nodeId;
    this.peers = peers;
    this.image = image;
    this.loop = loop;
    this.client = new BrokerClient(peers, clientId, image, loop, timeoutMs);
    this.timeoutMs = timeoutMs;
  }

  /// An instance with its own connections, which the caller closes.
  public BrokerFanOut withClientId(String clientId) {
    return new BrokerFanOut(nodeId, clientId, image, peers, loop, timeoutMs);
  }

  public int nodeId() {
    return nodeId;
  }

  public BrokerClient client() {
    return client;
  }

  Set<String> topics() {
    return image.get().topics().topicsByName().keySet();
  }

  public boolean isSelf(int broker) {
    return broker == nodeId;
  }

  public <T> ClusterReport<T> ownReport(T report) {
    return ClusterReport.of(nodeId, report);
  }

  /// Calls an internal operation on all other brokers, and `local` for this one.
  public <Q, T> CompletableFuture<ClusterReport<T>> collect(
      Operation<Q, ClusterReport<T>> operation, Q request, Function<Q, CompletionStage<T>> local) {
    return collect(broker ->
        isSelf(broker)
            ? local.apply(request)
            : call(broker, operation, request)
                .thenApply(report ->
                    Objects.requireNonNull(
                        report.brokers().get(broker), "another broker has responded")));
  }

  /// Runs `request` for each unfenced broker. Never fails: a broker's failure is part of the
  /// report.
  public <T> CompletableFuture<ClusterReport<T>> collect(IntFunction<CompletionStage<T>> request) {
    var report = new ClusterReport<T>(new TreeMap<>(), new TreeMap<>());
    List<CompletableFuture<?>> pending = new ArrayList<>();
    new TreeMap<>(image.get().cluster().brokers())
        .forEach((id, broker) -> {
          CompletableFuture<T> response =
              broker.fenced()
                  ? CompletableFuture.failedFuture(
                      new BrokerNotAvailableException(ClusterReport.FENCED))
                  : Deadlines.run(loop, timeoutMs, () -> request.apply(id));
          pending.add(
              response.handleAsync(
                  (value, failure) ->
                      failure == null
                          ? report.brokers().put(id, value)
                          : report.unavailable().put(id, reason(id, failure)),
                  loop));
        });
    return CompletableFuture.allOf(pending.toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> report);
  }

  /// Whether a call has failed because the broker lacks its operation. An earlier release takes the
  /// path for a topic name.
  public static boolean isUnsupported(Throwable failure) {
    return switch (ErrorResponses.unwrap(failure)) {
      case InvalidTopicException _, TopicAuthorizationException _, ResourceNotFoundException _ ->
          true;
      default -> false;
    };
  }

  /// The entry of [ClusterReport#unavailable] for a failed call.
  public static String reason(int broker, Throwable failure) {
    return switch (ErrorResponses.unwrap(failure)) {
      case Throwable refusal when isUnsupported(refusal) -> UNSUPPORTED;
      case ApiException expected -> String.valueOf(expected.getMessage());
      case Throwable unexpected -> {
        LOG.warn("Cannot get the report of broker {}", broker, unexpected);
        yield "internal error";
      }
    };
  }

  public <Q, R> CompletableFuture<R> call(int broker, Operation<Q, R> operation, Q request) {
    return client
        .send(broker, KafkaTransport.read(operation, request), DescribeConfigsResponseData.class)
        .thenApply(response -> KafkaTransport.response(operation, response));
  }

  /// Sends a Kafka request with this node's credentials.
  public CompletableFuture<ApiMessage> send(int broker, ApiMessage body) {
    return client.send(broker, body);
  }

  /// The unfenced broker with the lowest id.
  public int firstBroker() {
    return image.get().cluster().brokers().values().stream()
        .filter(it -> !it.fenced())
        .mapToInt(BrokerRegistration::id)
        .min()
        .orElse(nodeId);
  }

  @Override
  public void close() {
    client.close();
  }
}
