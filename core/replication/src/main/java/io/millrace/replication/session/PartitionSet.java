package io.millrace.replication.session;

import io.millrace.replication.waiting.ChangeQueue;
import io.millrace.replication.waiting.Watcher;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The partitions of one [FetchSession], and which of them a request has to consider.
///
/// ```
///  PENDING   --a response leaves the reader at the end, with the current offsets-->  CAUGHT UP
///  CAUGHT UP --its subscription is signalled, a request names it, or a refresh-->    PENDING
/// ```
///
/// Invariant: a partition that is not pending is subscribed, and was at its end when last read.
/// Used by the request that holds the session.
final class PartitionSet implements FetchParams.Visitor {

  /// A partition with its request, result and subscription, and its entries in the tables.
  static final int PARTITION_BYTES = 400;

  /// What the tables keep of a partition that was removed.
  private static final int CAPACITY_BYTES = 16;

  private static final Comparator<FetchPartition> BY_RANK = (a, b) -> Long.compare(a.rank, b.rank);

  private final Map<PartitionKey, FetchPartition> byKey = new HashMap<>();
  private final ArrayList<FetchPartition> all = new ArrayList<>();
  private final ArrayList<FetchPartition> pending = new ArrayList<>();

  /// The result of [#pollChanged] or [#beginResponse], until the next call of either.
  private final ArrayList<FetchPartition> selected = new ArrayList<>();

  private final ChangeQueue<FetchPartition> changes = new ChangeQueue<>();

  private long nextRank;
  private int nextToRefresh;
  private long nameBytes;
  private int capacity;

  // Of the request that is being applied.
  private boolean full;
  private boolean mustRead;
  private boolean applying;

  int size() {
    return all.size();
  }

  long heapBytes() {
    return (long) all.size() * PARTITION_BYTES
        + (long) (capacity - all.size()) * CAPACITY_BYTES
        + nameBytes;
  }

  List<FetchPartition> all() {
    return all;
  }

  /// The pending partitions in the order in which they are read. As in Kafka, that is the order in
  /// which they were added, with those that have returned records moved to the end.
  List<FetchPartition> pending() {
    pending.sort(BY_RANK);
    return pending;
  }

  /// @param replaces whether it is a full request, which names all partitions
  void apply(FetchParams request, boolean replaces) {
    full = replaces;
    // A follower's request acknowledges records, and a pipelined one is read from another offset.
    mustRead = request.fromFollower() || request.offersPipelining();
    if (full) {
      pending.forEach(partition -> partition.pending = false);
      pending.clear();
    }
    applySlice(request);
  }

  /// Whether the request is applied only in part, so that [#applySlice] must follow.
  boolean isApplying() {
    return applying;
  }

  void applySlice(FetchParams request) {
    request.visitPartitions(this);
    applying = request.hasMoreSlices();
    if (applying) {
      return;
    }
    for (int i = all.size() - 1; full && all.size() > pending.size(); i--) {
      if (!all.get(i).pending) {
        remove(all.get(i));
      }
    }
    pending.removeIf(partition -> partition.slot < 0);
    pollChanged();
  }

  @Override
  public void onPartition(PartitionKey key, PartitionData data) {
    FetchPartition partition = byKey.get(key);
    if (partition == null) {
      partition = add(key.copy());
    } else if (full && !partition.pending) {
      partition.rank = nextRank++;
    }
    partition.update(data, mustRead);
    markPending(partition);
  }

  @Override
  public void onForgotten(PartitionKey key) {
    if (!full && byKey.get(key) instanceof FetchPartition partition) {
      remove(partition);
    }
  }

  /// Adds the partitions of `other` as they were requested.
  void addAll(PartitionSet other) {
    other.all.forEach(partition -> onPartition(partition.key(), partition.requested()));
  }

  private FetchPartition add(PartitionKey key) {
    FetchPartition partition = new FetchPartition(key, changes);
    partition.rank = nextRank++;
    partition.slot = all.size();
    all.add(partition);
    byKey.put(key, partition);
    nameBytes += nameBytes(key);
    capacity = Math.max(capacity, all.size());
    return partition;
  }

  private void remove(FetchPartition partition) {
    FetchPartition last = all.removeLast();
    if (last != partition) {
      last.slot = partition.slot;
      all.set(last.slot, last);
    }
    partition.slot = -1;
    partition.unsubscribe();
    byKey.remove(partition.key());
    nameBytes -= nameBytes(partition.key());
  }

  private static int nameBytes(PartitionKey key) {
    return key.topic() instanceof String name ? name.length() : 0;
  }

  private void markPending(FetchPartition partition) {
    if (!partition.pending) {
      partition.pending = true;
      pending.add(partition);
    }
  }

  /// The partitions that have changed since the last call, in reading order. They are now pending.
  List<FetchPartition> pollChanged() {
    selected.clear();
    changes.take();
    for (FetchPartition next = changes.poll(); next != null; next = changes.poll()) {
      if (next.slot >= 0 && next.onSignal()) {
        markPending(next);
        selected.add(next);
      }
    }
    selected.sort(BY_RANK);
    return selected;
  }

  void await(Watcher watcher) {
    changes.await(watcher);
  }

  /// Makes the next `count` partitions pending, in turn.
  void refresh(int count, boolean read) {
    for (int i = 0; i < count; i++) {
      nextToRefresh = (nextToRefresh + 1) % all.size();
      FetchPartition partition = all.get(nextToRefresh);
      markPending(partition);
      if (read) {
        partition.invalidate();
      }
    }
  }

  /// Selects the partitions of the response, and records what it tells the reader.
  List<FetchPartition> beginResponse(boolean incremental, int replicaId) {
    selected.clear();
    pending.sort(BY_RANK);
    for (int i = 0; i < pending.size(); i++) {
      FetchPartition partition = pending.get(i);
      if (!incremental || partition.mustRespond()) {
        partition.onResponse(replicaId);
        selected.add(partition);
      }
      if (incremental && partition.result().bytes() > 0) {
        partition.rank = nextRank++;
      }
    }
    return selected;
  }

  /// The request is over.
  ///
  /// @param sent whether the reader got the results
  void endRequest(boolean sent) {
    changes.stopWaiting();
    selected.clear();
    int kept = 0;
    for (int i = 0; i < pending.size(); i++) {
      FetchPartition partition = pending.get(i);
      partition.discardRecords();
      partition.pending = !sent || !partition.isCaughtUp();
      if (partition.pending) {
        pending.set(kept++, partition);
      }
    }
    while (pending.size() > kept) {
      pending.removeLast();
    }
  }

  /// Cancels all subscriptions. The next request reads every partition and subscribes again.
  void unsubscribe() {
    for (FetchPartition partition : all) {
      partition.unsubscribe();
      markPending(partition);
    }
  }

  /// Sets the kind of the next subscriptions.
  void readsUncommitted(boolean follower) {
    changes.readsUncommitted(follower);
  }
}
