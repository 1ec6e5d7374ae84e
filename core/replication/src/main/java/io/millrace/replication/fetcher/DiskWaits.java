package io.millrace.replication.fetcher;

import java.util.Collection;
import java.util.List;
import java.util.function.ObjLongConsumer;

/// Leaves partitions out of a [ReplicaFetcher]'s requests while their disk is behind.
///
/// An in-sync replica waits alone, as a leader's producer does. Replicas that catch up wait
/// together, as if they were one partition. Else a thousand of them would leave producers a
/// thousandth of the disk.
final class DiskWaits {

  static final long SHORTEST_NANOS = 1_000_000L;
  private static final long LONGEST_NANOS = 1_000_000_000L;

  private final ObjLongConsumer<List<FollowedPartition>> hold;
  private long catchingUpNanos;

  /// @param hold leaves these out for so many nanoseconds
  DiskWaits(ObjLongConsumer<List<FollowedPartition>> hold) {
    this.hold = hold;
  }

  void onAppended(FollowedPartition one, long waitNanos) {
    if (one.isCatchingUp()) {
      catchingUpNanos += waitNanos;
    } else if (waitNanos >= SHORTEST_NANOS) {
      hold.accept(List.of(one), waitNanos);
    }
  }

  void onResponseRead(Collection<FollowedPartition> followed) {
    if (catchingUpNanos >= SHORTEST_NANOS) {
      hold.accept(
          followed.stream().filter(one -> one.inSession && one.isCatchingUp()).toList(),
          Math.min(catchingUpNanos, LONGEST_NANOS));
    }
    catchingUpNanos = 0;
  }
}
