package io.millrace.server.api.data;

import io.millrace.network.request.connection.WireConnection;
import io.millrace.runtime.Mailbox;
import io.millrace.runtime.Timer;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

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

  private final WireConnection connection;
  private final ClusterTopics topics;
  private final LoopState loop;
  private final ProduceEncoder encoder;
  private final ArrayDeque<PendingProduce> waiting = new ArrayDeque<>(5);
  private @Nullable Timer timer;
  private long timerNanos;

  ConnectionProduces(WireConnection connection, ClusterTopics topics, LoopState loop) {
    this.connection = connection;
    this.topics = topics;
    this.loop = loop;
    this.encoder = new ProduceEncoder(connection, topics);
    connection.whenClosed(this, this::cancelTimer);
  }

  WireConnection connection() {
    return connection;
  }

  ClusterTopics topics() {
    return topics;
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
  void await(PendingProduce request, long nowNanos) {
    waiting.add(request);
    expireAt(request.deadlineNanos(), nowNanos);
  }

  void stopAwaiting(PendingProduce request) {
    waiting.remove(request);
  }

  private void expireAt(long deadlineNanos, long nowNanos) {
    if (timer == null || deadlineNanos - timerNanos < 0) {
      cancelTimer();
      timerNanos = deadlineNanos;
      timer =
          connection
              .loop()
              .schedule(deadlineNanos - nowNanos, () -> connection.context().step(this::expire));
    }
  }

  private void expire() {
    timer = null;
    long nowNanos = connection.context().nanos();
    List<PendingProduce> expired =
        waiting.stream().filter(request -> request.deadlineNanos() - nowNanos <= 0).toList();
    expired.forEach(waiting::remove);
    waiting.forEach(request -> expireAt(request.deadlineNanos(), nowNanos));
    expired.forEach(PendingProduce::onTimeout);
  }

  private void cancelTimer() {
    if (timer != null) {
      timer.cancel();
      timer = null;
    }
  }
}
