package io.millrace.linking.host;

import static java.util.concurrent.CompletableFuture.failedFuture;

import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.api.KafkaTransport;
import io.millrace.admin.api.Operation;
import io.millrace.admin.link.LinkOperations.LinkName;
import io.millrace.admin.link.LinkStatus.LinkedPartitionStatus;
import io.millrace.linking.remote.Requests;
import io.millrace.linking.state.BrokerOperations;
import io.millrace.linking.state.BrokerOperations.BrokerStatus;
import io.millrace.linking.state.BrokerOperations.RemoteName;
import io.millrace.linking.state.Link;
import io.millrace.linking.state.PartitionChanges;
import io.millrace.peer.BrokerClient;
import io.millrace.runtime.EventLoop;
import io.millrace.spi.management.BrokerFanOut;
import io.millrace.spi.management.Deadlines;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.image.MetadataImage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Requests to the brokers of this cluster, including this one. Futures complete on the loop
/// `links`.
public final class BrokerCalls {
  private static final Logger LOG = LoggerFactory.getLogger(BrokerCalls.class);
  private static final int STATUS_TIMEOUT_MS = 3_000;
  private static final int TIMEOUT_MS = 20_000;

  private final LocalBroker broker;
  private final EventLoop loop;

  // Separate connections, because responses arrive in order.
  private final BrokerFanOut quick;
  private final BrokerFanOut slow;

  /// The partitions that each broker has last reported, by link.
  private final Map<String, Map<Integer, PartitionChanges.Snapshot>> reported = new HashMap<>();

  /// By operation path.
  private final Map<String, Function<?, ?>> directHandlers = new HashMap<>();

  BrokerCalls(LocalBroker broker, EventLoop loop, Supplier<MetadataImage> image) {
    this.broker = broker;
    this.loop = loop;
    quick = new BrokerFanOut(broker.nodeId(), image, broker.brokers(), loop, STATUS_TIMEOUT_MS);
    slow = new BrokerFanOut(broker.nodeId(), image, broker.brokers(), loop, TIMEOUT_MS);
  }

  /// Lets this broker call its own handler without JSON encoding. Only while the node is assembled.
  public <Q, R> void registerDirect(
      Operation<Q, R> operation, Function<Q, CompletableFuture<R>> handler) {
    directHandlers.put(operation.path(), handler);
  }

  public int coordinator() {
    return quick.firstBroker();
  }

  public boolean isCoordinator() {
    return quick.isSelf(quick.firstBroker());
  }

  /// Calls an operation that every broker answers from memory.
  public <Q, R> CompletableFuture<ClusterReport<R>> collect(Operation<Q, R> operation, Q request) {
    return quick.collect(id -> call(quick, id, operation, request));
  }

  /// The cluster id that each broker finds behind a remote.
  public CompletableFuture<ClusterReport<String>> probe(String remote) {
    return slow.collect(id -> call(id, BrokerOperations.PROBE, new RemoteName(remote)));
  }

  /// The partitions of a link whose leaders have responded, with RPOs rounded up to a second.
  public CompletableFuture<Map<TopicPartition, LinkedPartitionStatus>> partitions(Link link) {
    return quick
        .collect(id -> partitions(link.name(), id))
        .thenApply(report -> {
          reported.put(link.name(), report.brokers());
          Map<TopicPartition, LinkedPartitionStatus> all = new LinkedHashMap<>();
          report.brokers().values().forEach(snapshot -> all.putAll(snapshot.rows()));
          return all;
        });
  }

  private CompletableFuture<PartitionChanges.Snapshot> partitions(String link, int brokerId) {
    var known =
        reported
            .getOrDefault(link, Map.of())
            .getOrDefault(brokerId, PartitionChanges.Snapshot.EMPTY);
    return call(
            quick,
            brokerId,
            BrokerOperations.CHANGES,
            new PartitionChanges.Since(link, known.session(), known.version()))
        .exceptionallyCompose(failure ->
            Requests.isUnknownOperation(failure)
                ? call(quick, brokerId, BrokerOperations.STATUS, new LinkName(link))
                    .thenApply(status -> PartitionChanges.Delta.of(status.partitions()))
                : failedFuture(failure))
        .thenApply(known::apply);
  }

  /// Drops the cached partitions of deleted links.
  public void retain(Set<String> links) {
    reported.keySet().retainAll(links);
  }

  public static Map<TopicPartition, LinkedPartitionStatus> partitions(
      ClusterReport<BrokerStatus> report) {
    Map<TopicPartition, LinkedPartitionStatus> all = new LinkedHashMap<>();
    report
        .brokers()
        .values()
        .forEach(status ->
            status
                .partitions()
                .forEach(it -> all.put(new TopicPartition(it.topic(), it.partition()), it)));
    return all;
  }

  public <Q, R> CompletableFuture<R> call(int brokerId, Operation<Q, R> operation, Q request) {
    return call(slow, brokerId, operation, request);
  }

  private <Q, R> CompletableFuture<R> call(
      BrokerFanOut connections, int brokerId, Operation<Q, R> operation, Q request) {
    @SuppressWarnings("unchecked") // A path determines its types.
    var direct = (Function<Q, CompletableFuture<R>>) directHandlers.get(operation.path());
    if (direct != null && connections.isSelf(brokerId)) {
      return Deadlines.run(loop, TIMEOUT_MS, () -> direct.apply(request))
          .whenComplete((_, failure) -> {
            if (failure != null && !(failure instanceof ApiException)) {
              LOG.error("The operation {} has failed", operation.name(), failure);
            }
          });
    }
    if (!connections.isSelf(brokerId)) {
      return connections.call(brokerId, operation, request);
    }
    return broker
        .apis()
        .apply(KafkaTransport.read(operation, request))
        .whenCompleteAsync((_, _) -> {}, loop)
        .thenApply(
            response -> KafkaTransport.response(operation, (DescribeConfigsResponseData) response));
  }

  /// For Kafka requests.
  public BrokerClient client() {
    return slow.client();
  }

  void close() {
    quick.close();
    slow.close();
  }
}
