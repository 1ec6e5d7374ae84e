package io.millrace.toolkit.load.client;

import io.millrace.toolkit.load.client.Leaders.Broker;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The consumers of one loop. Each has a connection to every leader of its partitions.
final class Consumers {
  private final LoadLoop loop;
  private final List<Subscription> subscriptions = new ArrayList<>();
  private final Map<Route, FetchConnection> connections = new HashMap<>();

  private record Route(int consumer, Broker broker) {}

  /// Has every `stride`th consumer, beginning with `first`.
  Consumers(LoadLoop loop, LoadShape shape, int first, int stride) {
    this.loop = loop;
    for (int i = 0; i < shape.subscriptions(); i++) {
      int consumer = i % shape.consumers();
      if (consumer % stride == first) {
        subscriptions.add(
            new Subscription(loop, consumer, i % shape.partitions(), shape.producers()));
      }
    }
  }

  List<Subscription> subscriptions() {
    return subscriptions;
  }

  void onLeadersChanged() {
    for (Subscription subscription : subscriptions) {
      FetchConnection next =
          loop.leader(subscription.partition) instanceof Broker leader
              ? connections.computeIfAbsent(
                  new Route(subscription.consumer, leader), _ -> new FetchConnection(loop, leader))
              : null;
      if (next != subscription.connection) {
        if (subscription.connection != null) {
          subscription.connection.remove(subscription);
        }
        if (next != null) {
          next.add(subscription);
        }
        subscription.connection = next;
        subscription.isAtEnd = false;
      }
    }
  }

  /// The offsets that they have yet to read.
  long lag(long[] endOffsets) {
    long lag = 0;
    for (Subscription subscription : subscriptions) {
      lag += Math.max(0, endOffsets[subscription.partition] - subscription.position);
    }
    return lag;
  }
}
