package io.millrace.replication.waiting;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The watchers of one partition. Thread-safe; it calls no watcher while it holds its monitor.
///
/// Adding and removing take constant time. A signal takes no lock and allocates nothing unless the
/// watchers have changed, and an uncommitted append costs nothing per consumer.
public final class Watchers {

  private static final Watcher[] NONE = {};

  private final Group consumers = new Group();
  private final Group others = new Group();

  /// Does nothing if the watcher is present.
  public synchronized void add(Watcher watcher) {
    (watcher.readsUncommitted() ? others : consumers).add(watcher);
  }

  public synchronized void remove(Watcher watcher) {
    consumers.remove(watcher);
    others.remove(watcher);
  }

  /// Checks under the monitor, so that it cannot undo the [#add] of a renewal.
  synchronized void removeIfLapsed(Subscription<?> subscription) {
    if (subscription.hasLapsed()) {
      remove(subscription);
    }
  }

  /// Whether a consumer is subscribed, with or without a fetch session. Takes no lock.
  public boolean hasConsumers() {
    return consumers.size > 0;
  }

  /// The watchers that are not [Subscription]s.
  public long waitingRequests() {
    return Stream.of(consumers, others)
        .flatMap(group -> Stream.of(takeSnapshot(group)))
        .filter(watcher -> !(watcher instanceof Subscription))
        .count();
  }

  public void signal() {
    signal(false);
  }

  /// @param uncommitted whether only the log end has moved
  public void signal(boolean uncommitted) {
    signal(others);
    if (!uncommitted) {
      signal(consumers);
    }
  }

  private void signal(Group group) {
    Watcher[] snapshot = group.snapshot;
    for (Watcher watcher : snapshot != null ? snapshot : takeSnapshot(group)) {
      watcher.signal();
    }
  }

  private synchronized Watcher[] takeSnapshot(Group group) {
    Watcher[] snapshot = group.members == null ? NONE : group.members.toArray(NONE);
    group.snapshot = snapshot;
    return snapshot;
  }

  /// Changed under the monitor of its [Watchers].
  private static final class Group {

    /// Null while empty, as it is for most partitions of a large broker.
    @Nullable Set<Watcher> members;

    /// The members, or null if they have changed since the last signal.
    volatile Watcher @Nullable [] snapshot = NONE;

    volatile int size;

    void add(Watcher watcher) {
      if (members == null) {
        members = new LinkedHashSet<>(2);
      }
      if (members.add(watcher)) {
        size = members.size();
        snapshot = null;
      }
    }

    void remove(Watcher watcher) {
      if (members != null && members.remove(watcher)) {
        size = members.size();
        snapshot = null;
        if (members.isEmpty()) {
          members = null;
        }
      }
    }
  }
}
