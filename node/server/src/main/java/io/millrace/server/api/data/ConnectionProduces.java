package io.millrace.server.api.data;

import io.millrace.metadata.controller.PlainWrites;
import io.millrace.network.request.connection.RequestChannel;
import io.millrace.runtime.Mailbox;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/// The Produce requests of one connection that wait for acknowledgements.
///
/// They share one timer, which is set for the earliest deadline and is not cancelled when that
/// request completes. A producer thus costs one timer per `timeout.ms`, not one per request.
final class ConnectionProduces {

  /// Shared by all connections of a loop.
  record LoopState(ProducePool pool, RecentTopics recentTopics) {
    LoopState(Mailbox mailbox) {
      this(new ProducePool(mailbox), new RecentTopics());
    }
  }

  private final RequestChannel connection;
  private final ClusterTopics topics;
  private final LoopState loop;
  private final PlainWrites plainWrites;
  private final ProduceEncoder encoder;
  private final ArrayDeque<PendingProduce> waiting = new ArrayDeque<>(5);
  private final Deadline deadline;

  ConnectionProduces(
      RequestChannel connection, ClusterTopics topics, LoopState loop, PlainWrites plainWrites) {
    this.connection = connection;
    this.topics = topics;
    this.loop = loop;
    this.plainWrites = plainWrites;
    this.encoder = new ProduceEncoder(connection, topics);
    this.deadline = new Deadline(connection.context(), this::expire);
    connection.whenClosed(this, deadline::close);
  }

  RequestChannel connection() {
    return connection;
  }

  ClusterTopics topics() {
    return topics;
  }

  PlainWrites plainWrites() {
    return plainWrites;
  }

  ProduceEncoder encoder() {
    return encoder;
  }

  ProducePool pool() {
    return loop.pool;
  }

  RecentTopics recentTopics() {
    return loop.recentTopics;
  }

  /// Calls [PendingProduce#onTimeout] at the request's deadline, unless [#stopAwaiting] comes
  /// first.
  void await(PendingProduce request) {
    waiting.add(request);
    deadline.setIfEarlier(request.deadlineNanos());
  }

  void stopAwaiting(PendingProduce request) {
    waiting.remove(request);
  }

  /// Kafka reads a request only after its response to the previous one, so one `timeout.ms` fails
  /// one request. Each further failure would duplicate the records without idempotence.
  private void expire() {
    long nowNanos = connection.context().nanos();
    List<PendingProduce> expired = new ArrayList<>();
    for (PendingProduce request : waiting) {
      if (request.isPlain() && !expired.isEmpty()) {
        request.startTimeout(nowNanos);
      } else if (request.deadlineNanos() - nowNanos <= 0) {
        expired.add(request);
      }
    }
    expired.forEach(waiting::remove);
    waiting.forEach(request -> deadline.setIfEarlier(request.deadlineNanos()));
    expired.forEach(PendingProduce::onTimeout);
  }
}
