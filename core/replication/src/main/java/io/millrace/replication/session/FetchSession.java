package io.millrace.replication.session;

import io.millrace.replication.partition.Partition;
import io.millrace.replication.waiting.ProgressWatcher;
import io.millrace.replication.waiting.Watcher;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The partitions that one reader follows, so that it does not name them in every fetch (KIP-227).
/// A monitor; one fetch at a time works on it, held together by the epoch. It calls nobody while it
/// is held.
///
/// A fetch costs what has changed, not what the session holds. A partition is
///
/// ```
///  DUE      --looked at: the reader has all of it, and has been told so-->  SETTLED
///  SETTLED  --it moves on (its watcher is told), or the reader asks otherwise-->  DUE
/// ```
///
/// and a fetch looks at those that are due. Now and then it looks at all: what a follower's fetch
/// says of the partitions that it does not name (that it still follows, and has all) must not grow
/// old, and not everything that a reader may be told moves a partition (retention raises the start
/// of its log).
public final class FetchSession {

  private final int id;
  private final boolean topicIds;
  private final long fullLookNanos;
  private final LinkedHashMap<FetchPartition.Key, FetchPartition> partitions =
      new LinkedHashMap<>();

  /// In the order in which they are to be read.
  private final DuePartitions due = new DuePartitions();

  private int epoch = 1;
  private long lastFullLookNanos;

  /// Whether a settled partition has moved on since the last look.
  private boolean progressed;

  /// The fetch that waits for something to happen.
  private @Nullable ProgressWatcher parked;

  /// What [#lastUsedNanos] was when it got its place among the [FetchSessions]. Under their guard.
  long placedNanos;

  volatile long lastUsedNanos;

  /// When its reader had to wait for a quota last, where it had.
  volatile long withheldNanos;

  volatile boolean wasWithheld;

  /// Whether a broker reads by it, to have a copy.
  boolean ofFollower;

  /// @param fullLookNanos how long partitions may go unread
  FetchSession(
      int id,
      boolean topicIds,
      Collection<FetchPartition> initial,
      long fullLookNanos,
      long nowNanos) {
    this.id = id;
    this.topicIds = topicIds;
    this.fullLookNanos = fullLookNanos;
    this.lastFullLookNanos = nowNanos;
    this.lastUsedNanos = nowNanos;
    this.placedNanos = nowNanos;
    for (FetchPartition partition : initial) {
      partitions.put(partition.key(), partition);
    }
    for (FetchPartition partition : partitions.values()) {
      join(partition);
    }
  }

  public int id() {
    return id;
  }

  boolean usesTopicIds() {
    return topicIds;
  }

  /// Adds where its reader is in each partition.
  synchronized void tellPlaces(long nowNanos, Consumer<FetchSessions.Place> to) {
    long idleNanos = nowNanos - lastUsedNanos;
    long sinceNanos = wasWithheld ? nowNanos - withheldNanos : -1;
    for (FetchPartition each : partitions.values()) {
      to.accept(
          new FetchSessions.Place(
              each.topic(), each.topicId(), each.index(), each.fetchOffset, idleNanos, sinceNanos));
    }
  }

  synchronized int size() {
    return partitions.size();
  }

  /// Applies what an incremental request changes.
  ///
  /// @return the partitions to look at in the order in which they are to be read, or null when
  ///   `requestEpoch` is not the one that comes next
  synchronized @Nullable List<FetchPartition> advance(
      int requestEpoch,
      List<FetchPartition> changed,
      List<FetchPartition> forgotten,
      long nowNanos) {
    if (requestEpoch != epoch) {
      return null;
    }
    epoch = nextEpoch(epoch);
    for (FetchPartition change : changed) {
      FetchPartition known = partitions.putIfAbsent(change.key(), change);
      if (known == null) {
        join(change);
      } else {
        known.ask(change);
        due.add(known);
      }
    }
    for (FetchPartition named : forgotten) {
      FetchPartition gone = partitions.remove(named.key());
      if (gone != null) {
        leave(gone);
      }
    }
    if (nowNanos - lastFullLookNanos >= fullLookNanos) {
      lastFullLookNanos = nowNanos;
      partitions.values().forEach(due::add);
    }
    return due();
  }

  private void join(FetchPartition partition) {
    partition.watcher =
        new Watcher() {
          @Override
          public void signal() {
            onProgress(partition);
          }

          @Override
          public boolean readsUncommitted() {
            return ofFollower;
          }
        };
    due.add(partition);
  }

  private void leave(FetchPartition gone) {
    Watcher watcher = gone.watcher;
    Partition at = gone.watchedAt;
    gone.watcher = null;
    gone.watchedAt = null;
    due.remove(gone);
    if (watcher != null && at != null) {
      at.unwatch(watcher);
    }
  }

  /// What to look at now.
  public synchronized List<FetchPartition> due() {
    progressed = false;
    return due.toList();
  }

  /// The reader has been told all that there is of `asked`: it is not due again before `partition`
  /// has moved on.
  ///
  /// @param seenProgress [io.millrace.replication.partition.ReadAnswer#progress] of the look that
  ///   says so
  /// @return false where it remains due
  public boolean settle(FetchPartition asked, Partition partition, long seenProgress) {
    Watcher watcher;
    Partition before;
    synchronized (this) {
      watcher = asked.watcher;
      if (watcher == null) {
        return false;
      }
      due.remove(asked);
      before = asked.watchedAt;
      if (before == partition) {
        return true;
      }
      asked.watchedAt = partition;
    }
    if (before != null) {
      before.unwatch(watcher);
    }
    if (!partition.watch(watcher, seenProgress)) {
      return false;
    }
    synchronized (this) {
      if (asked.watcher == watcher) {
        return true;
      }
    }
    // It has left meanwhile.
    partition.unwatch(watcher);
    return false;
  }

  /// Whether nothing has happened to it since it settled.
  public synchronized boolean isSettled(FetchPartition asked) {
    return !due.contains(asked);
  }

  /// Any thread.
  private void onProgress(FetchPartition asked) {
    ProgressWatcher waiting;
    synchronized (this) {
      if (asked.watcher == null) {
        return;
      }
      asked.watchedAt = null;
      due.add(asked);
      progressed = true;
      waiting = parked;
    }
    if (waiting != null) {
      waiting.signal();
    }
  }

  /// Tells `fetch` when a settled partition comes to be due, until [#unpark].
  public void park(ProgressWatcher fetch) {
    boolean missed;
    synchronized (this) {
      parked = fetch;
      missed = progressed;
    }
    if (missed) {
      fetch.signal();
    }
  }

  public synchronized void unpark(ProgressWatcher fetch) {
    if (parked == fetch) {
      parked = null;
    }
  }

  /// A partition that has just given records goes to the end, so that the others come first next
  /// time.
  public synchronized void rotate(FetchPartition partition) {
    if (partition.watcher != null) {
      partitions.putLast(partition.key(), partition);
      if (due.remove(partition)) {
        due.add(partition);
      }
    }
  }

  /// Nobody finds the session any more, and nothing settles. A fetch that is parked on it looks at
  /// all until it ends.
  void close() {
    ProgressWatcher waiting;
    synchronized (this) {
      partitions.values().forEach(this::leave);
      partitions.values().forEach(due::add);
      progressed = true;
      waiting = parked;
    }
    if (waiting != null) {
      waiting.signal();
    }
  }

  /// Epochs run from 1 and wrap around to 1.
  private static int nextEpoch(int epoch) {
    return epoch == Integer.MAX_VALUE ? 1 : epoch + 1;
  }
}
