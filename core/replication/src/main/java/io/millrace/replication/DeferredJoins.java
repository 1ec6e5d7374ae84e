package io.millrace.replication;

import io.millrace.replication.fetcher.ReplicaFetchers;
import io.millrace.replication.partition.Partition;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.image.ClusterImage;
import org.apache.kafka.metadata.BrokerRegistration;
import org.jspecify.annotations.Nullable;

/// The replicas of a starting broker that copy records, but do not ask to join their ISR yet.
///
/// The follower itself ends the wait as soon as a partition needs it, so that this works with a
/// leader of any release. Owned by the loop `metadata`.
public final class DeferredJoins {
  private final ReplicaFetchers fetchers;
  private final Set<Partition> deferred = new LinkedHashSet<>();

  /// Whether the partitions of the next image are deferred.
  private volatile boolean enabled;

  DeferredJoins(ReplicaFetchers fetchers) {
    this.fetchers = fetchers;
  }

  /// Defers the replicas of the first image. The caller must [#release] them. Any thread.
  public void enable() {
    enabled = true;
  }

  /// The partition has applied a new state or new settings.
  void onChange(Partition partition) {
    if (enabled && partition.following().mayDeferJoin()) {
      deferred.add(partition);
      partition.following().setJoinDeferred(true);
    } else if (deferred.contains(partition) && !partition.following().mayDeferJoin()) {
      release(partition);
    }
  }

  /// Ends all waits when another broker fails or shuts down: only in-sync replicas can take over.
  void onImage(ClusterImage before, ClusterImage now) {
    enabled = false;
    if (!deferred.isEmpty()
        && now.brokers().values().stream().anyMatch(it -> isLeaving(before.broker(it.id()), it))) {
      release(deferred.size());
    }
  }

  private static boolean isLeaving(@Nullable BrokerRegistration before, BrokerRegistration now) {
    return now.fenced() ? before != null && !before.fenced() : now.inControlledShutdown();
  }

  void forget(Partition partition) {
    deferred.remove(partition);
  }

  /// Lets up to `count` replicas join, and returns them.
  public List<Partition> release(int count) {
    List<Partition> released = deferred.stream().limit(count).toList();
    released.forEach(this::release);
    fetchers.begin();
    return released;
  }

  private void release(Partition partition) {
    deferred.remove(partition);
    partition.following().setJoinDeferred(false);
    fetchers.restart(partition);
  }

  public boolean contains(Partition partition) {
    return deferred.contains(partition);
  }

  public int size() {
    return deferred.size();
  }
}
