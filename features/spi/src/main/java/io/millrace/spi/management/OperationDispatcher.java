package io.millrace.spi.management;

import io.millrace.admin.api.ApiJson;
import io.millrace.admin.api.Operation;
import io.millrace.admin.api.RequestParser;
import io.millrace.runtime.EventLoop;
import io.millrace.security.Authorization;
import io.millrace.security.Caller;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ThrottlingQuotaExceededException;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;

/// The single entry to all operations: authorizes each call, limits it, and runs it on the
/// `management` loop. Thread-safe; no method blocks or throws.
public final class OperationDispatcher {

  /// Below the default `request.timeout.ms` of clients.
  public static final int TIMEOUT_MS = 25_000;

  /// Only releases the permit of a slow read that never ends.
  private static final int SLOW_TIMEOUT_MS = 3_600_000;

  private static final int MAX_CONCURRENT_CALLS = 64;

  /// For callers without an ACL on the cluster.
  private static final int MAX_UNPRIVILEGED_CHARACTERS = 256 << 10;

  private final OperationRegistry registry;
  private final Authorization authorization;
  private final EventLoop loop;
  private final ChangeCoordinator changes;

  // Separate, so that busy clients cannot make this broker look unavailable to its peers.
  private final Semaphore clientCalls = new Semaphore(MAX_CONCURRENT_CALLS);
  private final Semaphore brokerCalls = new Semaphore(4 * MAX_CONCURRENT_CALLS);

  public OperationDispatcher(
      OperationRegistry registry,
      Authorization authorization,
      EventLoop loop,
      ChangeCoordinator changes) {
    this.registry = registry;
    this.authorization = authorization;
    this.loop = loop;
    this.changes = changes;
    registry.read(
        ChangeCoordinator.FORWARD,
        (context, change) ->
            applyForwarded(
                changes.originalCaller(context.caller(), change),
                registry.operation(change.path()),
                change));
  }

  public OperationRegistry registry() {
    return registry;
  }

  /// For work on large responses, which must stay off the connection loops.
  public EventLoop loop() {
    return loop;
  }

  /// Runs a read, or plans a change.
  public <Q, R> CompletableFuture<R> read(Caller caller, Operation<Q, R> operation, Q request) {
    return run(caller, operation, () -> handle(caller, operation, request));
  }

  /// The same with encoded parameters (see [RequestParser]) and a JSON response.
  public <Q> CompletableFuture<String> readJson(
      Caller caller, Operation<Q, ?> operation, String parameters) {
    return run(
        caller,
        operation,
        () ->
            handle(caller, operation, parse(caller, operation, parameters))
                .thenApplyAsync(ApiJson::write, loop));
  }

  /// Applies a change, unless this caller has already applied it under `id`.
  ///
  /// @return the applied plan as JSON
  public <Q> CompletableFuture<String> applyJson(
      Caller caller, Operation<Q, ?> operation, String id, String parameters) {
    return run(
        caller,
        operation,
        () -> {
          Q request = parse(caller, operation, parameters);
          return changes.submit(
              authorize(caller, operation, request), registry.entry(operation), id, request);
        });
  }

  private <Q> CompletionStage<String> applyForwarded(
      Caller caller, Operation<Q, ?> operation, ChangeCoordinator.Forwarded change) {
    Q request = parse(caller, operation, change.request());
    return changes.applyOnce(
        authorize(caller, operation, request), registry.entry(operation), change.id(), request);
  }

  private <Q, R> CompletionStage<R> handle(Caller caller, Operation<Q, R> operation, Q request) {
    return registry
        .entry(operation)
        .handler()
        .handle(authorize(caller, operation, request), request);
  }

  /// Authorizes first, unless the resource is one of the parameters.
  private <Q> Q parse(Caller caller, Operation<Q, ?> operation, String parameters) {
    var context = context(caller, operation);
    Operation.Permission<Q> permission = operation.permission();
    if (permission != null && permission.type() == ResourceType.CLUSTER) {
      context.require(permission.operation(), ResourceType.CLUSTER, Resource.CLUSTER_NAME);
      if (permission.operation() == AclOperation.CLUSTER_ACTION) {
        return RequestParser.parseFromBroker(operation.request(), parameters);
      }
    } else if (!context.may(AclOperation.DESCRIBE, ResourceType.CLUSTER, Resource.CLUSTER_NAME)) {
      RequestParser.requireLength(parameters.length(), MAX_UNPRIVILEGED_CHARACTERS);
    }
    return RequestParser.parse(operation.request(), parameters);
  }

  private OperationContext context(Caller caller, Operation<?, ?> operation) {
    return new OperationContext(caller.named(operation.path()), authorization, registry.topics());
  }

  private <Q> OperationContext authorize(Caller caller, Operation<Q, ?> operation, Q request) {
    var context = context(caller, operation);
    Operation.Permission<Q> permission = operation.permission();
    if (permission != null) {
      context.require(
          permission.operation(), permission.type(), permission.resource().apply(request));
    }
    return context;
  }

  private <T> CompletableFuture<T> run(
      Caller caller, Operation<?, ?> operation, Supplier<CompletionStage<T>> work) {
    Semaphore permits =
        caller.isNode() || operation.kind() == Operation.Kind.INTERNAL ? brokerCalls : clientCalls;
    if (!permits.tryAcquire()) {
      return CompletableFuture.failedFuture(
          new ThrottlingQuotaExceededException("Too many concurrent management calls. Try again."));
    }
    int timeoutMs = registry.isSlow(operation) ? SLOW_TIMEOUT_MS : TIMEOUT_MS;
    return Deadlines.run(loop, timeoutMs, work).whenComplete((_, _) -> permits.release());
  }
}
