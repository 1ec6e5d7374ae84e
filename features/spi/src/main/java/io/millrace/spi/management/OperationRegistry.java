package io.millrace.spi.management;

import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.api.KafkaTransport;
import io.millrace.admin.api.Operation;
import io.millrace.admin.api.RequestParser;
import io.millrace.runtime.Invariant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.kafka.common.errors.ResourceNotFoundException;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// All management operations of a broker. Filled while the node is assembled, read-only afterwards.
public final class OperationRegistry {

  /// @param change null for a read
  record Entry<Q, R>(
      Operation<Q, R> operation,
      OperationHandler<Q, R> handler,
      @Nullable ChangeHandler<Q, R> change) {}

  private final Map<String, Entry<?, ?>> byPath = new TreeMap<>();
  private final Set<String> slowPaths = new TreeSet<>();
  private final BrokerFanOut brokers;

  public OperationRegistry(BrokerFanOut brokers) {
    this.brokers = brokers;
  }

  /// Adds a read that the receiving broker answers itself.
  public <Q, R> void read(Operation<Q, R> operation, OperationHandler<Q, R> handler) {
    add(new Entry<>(operation, handler, null));
  }

  /// Like [#read], for work that grows with an external system. The caller chooses how long to
  /// wait.
  public <Q, R> void slowRead(Operation<Q, R> operation, OperationHandler<Q, R> handler) {
    read(operation, handler);
    slowPaths.add(operation.path());
  }

  boolean isSlow(Operation<?, ?> operation) {
    return slowPaths.contains(operation.path());
  }

  /// Adds a read that the receiving broker collects from all brokers.
  ///
  /// @param local returns this broker's report promptly, without requests to other brokers
  /// @param visible removes from a report what the caller may not see
  public <Q, T> void perBroker(
      Operation<Q, ClusterReport<T>> operation,
      Function<Q, CompletionStage<T>> local,
      BiFunction<OperationContext, T, T> visible) {
    var collector = collector(operation.local(), local);
    read(
        operation,
        (context, request) ->
            collector
                .apply(request)
                .thenApply(all ->
                    all.map(report -> visible.apply(context, report)).mapReasons(context::redact)));
  }

  /// Adds an internal read, and returns a function that calls it on all brokers.
  public <Q, T> Function<Q, CompletableFuture<ClusterReport<T>>> collector(
      Operation<Q, ClusterReport<T>> internal, Function<Q, CompletionStage<T>> local) {
    read(internal, (_, request) -> local.apply(request).thenApply(brokers::ownReport));
    return request -> brokers.collect(internal, request, local);
  }

  /// Like [#perBroker], for a report whose rows each belong to a topic.
  public <Q, T> void perBrokerRows(
      Operation<Q, ClusterReport<List<T>>> operation,
      Function<Q, CompletionStage<List<T>>> local,
      Function<T, String> topic) {
    perBroker(
        operation,
        local,
        (context, rows) ->
            rows.stream().filter(row -> context.seesTopic(topic.apply(row))).toList());
  }

  /// Adds an unfiltered read from all brokers, for use inside a node that is not a broker.
  public <Q, T> void remote(Operation<Q, ClusterReport<T>> operation) {
    perBroker(
        operation,
        _ -> CompletableFuture.failedFuture(Errors.BROKER_NOT_AVAILABLE.exception()),
        (_, report) -> report);
  }

  /// Like [#remote], for a read that one broker answers for the whole cluster.
  public <Q, R> void forwarded(Operation<Q, R> operation) {
    read(
        operation,
        (_, request) ->
            brokers
                .send(brokers.firstBroker(), KafkaTransport.read(operation, request))
                .thenApply(response ->
                    KafkaTransport.response(operation, (DescribeConfigsResponseData) response)));
  }

  public <Q, P> void change(Operation<Q, P> operation, ChangeHandler<Q, P> handler) {
    add(
        new Entry<>(
            operation,
            (context, request) ->
                handler.plan(context, request).thenApply(plan -> handler.visible(context, plan)),
            handler));
  }

  private void add(Entry<?, ?> entry) {
    Operation<?, ?> operation = entry.operation;
    Invariant.check(
        (operation.kind() == Operation.Kind.CHANGE) == (entry.change != null),
        "an operation's handler matches its kind");
    Invariant.check(byPath.put(operation.path(), entry) == null, "operation paths are unique");
  }

  Set<String> topics() {
    return brokers.topics();
  }

  /// Sorted by path.
  public List<Operation<?, ?>> operations() {
    return byPath.values().stream().<Operation<?, ?>>map(Entry::operation).toList();
  }

  /// @throws ResourceNotFoundException if no operation has this path
  public Operation<?, ?> operation(String path) {
    return entry(path).operation;
  }

  @SuppressWarnings("unchecked") // A path determines its types.
  <Q, R> Entry<Q, R> entry(Operation<Q, R> operation) {
    return (Entry<Q, R>) entry(operation.path());
  }

  private Entry<?, ?> entry(String path) {
    Entry<?, ?> entry = byPath.get(path);
    if (entry == null) {
      throw new ResourceNotFoundException(
          "Unknown operation " + RequestParser.quote(path) + ". See /millrace/v1/openapi.");
    }
    return entry;
  }
}
