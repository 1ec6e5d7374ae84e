package io.millrace.replication.session;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The due partitions of one [FetchSession], as a set in insertion order. Every batch adds and
/// removes its partition several times, so the links are in the elements: no hashing or allocation.
/// Used under the session's guard.
final class DuePartitions {
  private @Nullable FetchPartition first;
  private @Nullable FetchPartition last;
  private int size;

  boolean contains(FetchPartition partition) {
    return partition.previousDue != null || partition == first;
  }

  void add(FetchPartition partition) {
    if (contains(partition)) {
      return;
    }
    link(last, partition);
    last = partition;
    size++;
  }

  /// @return whether it was due
  boolean remove(FetchPartition partition) {
    if (!contains(partition)) {
      return false;
    }
    link(partition.previousDue, partition.nextDue);
    partition.previousDue = null;
    partition.nextDue = null;
    size--;
    return true;
  }

  private void link(@Nullable FetchPartition before, @Nullable FetchPartition after) {
    if (before == null) {
      first = after;
    } else {
      before.nextDue = after;
    }
    if (after == null) {
      last = before;
    } else {
      after.previousDue = before;
    }
  }

  List<FetchPartition> toList() {
    List<FetchPartition> all = new ArrayList<>(size);
    for (FetchPartition each = first; each != null; each = each.nextDue) {
      all.add(each);
    }
    return all;
  }
}
