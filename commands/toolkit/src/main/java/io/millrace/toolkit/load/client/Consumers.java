package io.millrace.toolkit.load.client;

import io.millrace.toolkit.load.client.Leaders.Broker;
import io.millrace.toolkit.load.client.Leaders.Leader;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The consumers of one loop. Each has a connection to every leader of its partitions.
final class Consumers {
  private final LoadLoop loop;
  private final List<Subscription> subscriptions = new ArrayList<>();
  private final Map<Route, FetchConnection> connections = new HashMap<>();

  /// By consumer; empty without groups.
  private final Map<Integer, GroupMember> members = new HashMap<>();

  private @Nullable Schedule replay;

  private record Route(int consumer, Broker broker) {}

  /// Has every `stride`th consumer, beginning with `first`.
  Consumers(LoadLoop loop, LoadShape shape, int first, int stride) {
    this.loop = loop;
    for (int i = first; shape.commitIntervalMs() > 0 && i < shape.consumers(); i += stride) {
      members.put(i, new GroupMember(loop, shape, i % shape.groups()));
    }
    for (int i = 0; i < shape.subscriptions(); i++) {
      int consumer = shape.consumer(i);
      if (consumer % stride == first) {
        subscriptions.add(
            new Subscription(loop, consumer, i % shape.partitions(), shape.producers()));
        if (members.get(consumer) instanceof GroupMember member) {
          member.subscriptions.add(subscriptions.getLast());
        }
      }
    }
  }

  Collection<GroupMember> members() {
    return members.values();
  }

  /// From now on they fetch only as a schedule allows, and start again at the end of a partition.
  void replay(Schedule schedule) {
    replay = schedule;
    connections.values().forEach(loop::wake);
  }

  boolean isReplaying() {
    return replay != null;
  }

  boolean hasReplayed() {
    return replay != null
        && replay.remaining() == 0
        && connections.values().stream().allMatch(each -> each.inFlight() == 0);
  }

  /// If not, the connection is woken when it may.
  boolean mayFetch(FetchConnection connection, int consumer) {
    if (replay == null) {
      return members.isEmpty() || Objects.requireNonNull(members.get(consumer)).isAssigned();
    }
    long nowNanos = LoadLoop.nowNanos();
    if (replay.remaining() > 0 && replay.nextDueNanos() > nowNanos) {
      loop.pause(connection, replay.nextDueNanos() - nowNanos);
      return false;
    }
    return replay.tryTake(nowNanos);
  }

  void onFetched(long requestedNanos) {
    if (isReplaying()) {
      loop.tally.addRequestLatency(loop.receivedNanos - requestedNanos, 1);
    }
  }

  List<Subscription> subscriptions() {
    return subscriptions;
  }

  void onLeadersChanged() {
    for (Subscription subscription : subscriptions) {
      Leader current = loop.leaders.of(subscription.partition);
      FetchConnection next =
          current.broker() instanceof Broker leader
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
      } else if (next != null && current.epoch() != subscription.leaderEpoch) {
        next.onChanged();
      }
      subscription.leaderEpoch = current.epoch();
      if (subscription.validatedEpoch < 0) {
        subscription.validatedEpoch = current.epoch();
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
