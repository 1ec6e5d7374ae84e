package io.millrace.simulation.queue;

import io.millrace.coordination.share.FailedRecords;
import io.millrace.simulation.audit.InvariantBroken;
import io.millrace.simulation.client.ShareRequests;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.share.ShareCoordinatorRecordSerde;
import org.apache.kafka.coordinator.share.generated.ShareSnapshotKey;
import org.apache.kafka.coordinator.share.generated.ShareSnapshotValue;
import org.apache.kafka.coordinator.share.generated.ShareUpdateKey;
import org.apache.kafka.coordinator.share.generated.ShareUpdateValue;

/// Within a state epoch, stored start offsets, delivery counts and states never fall. Coordinators
/// write snapshots from what they have replayed, so this also checks that replay and pruning lose
/// nothing.
final class ShareStateAdvances {
  private static final class State {
    int epoch = -1;
    long start = -1;
    FailedRecords failed = FailedRecords.NONE;

    /// The rank of each offset: its delivery count, then its state.
    final TreeMap<Long, Integer> ranks = new TreeMap<>();
  }

  private final ShareCoordinatorRecordSerde serde = new ShareCoordinatorRecordSerde();
  private final Map<Integer, State> partitions = new TreeMap<>();

  void onBatch(RecordBatch batch) {
    for (Record record : batch) {
      CoordinatorRecord stored = serde.deserialize(record.key(), record.value());
      if (stored.key() instanceof ShareSnapshotKey key
          && key.groupId().equals(ShareRequests.GROUP)) {
        onSnapshot(state(key.partition()), (ShareSnapshotValue) stored.value().message());
      } else if (stored.key() instanceof ShareUpdateKey key
          && key.groupId().equals(ShareRequests.GROUP)) {
        var update = (ShareUpdateValue) stored.value().message();
        State state = state(key.partition());
        update
            .stateBatches()
            .forEach(it ->
                merge(
                    state.ranks,
                    it.firstOffset(),
                    it.lastOffset(),
                    it.deliveryCount(),
                    it.deliveryState()));
        advance(state, update.startOffset());
        state.failed = state.failed.plus(failedIn(update).ranges());
      }
    }
  }

  private static FailedRecords failedIn(Message record) {
    return Objects.requireNonNullElse(FailedRecords.of(record), FailedRecords.NONE);
  }

  /// The offsets that a new coordinator would load as failed.
  LongStream failed(int partition) {
    return state(partition).failed.ranges().stream()
        .flatMapToLong(it -> LongStream.range(it.start(), it.end()));
  }

  private State state(int partition) {
    return partitions.computeIfAbsent(partition, _ -> new State());
  }

  private static void onSnapshot(State state, ShareSnapshotValue snapshot) {
    if (snapshot.stateEpoch() != state.epoch) {
      state.epoch = snapshot.stateEpoch();
      state.start = -1;
      state.ranks.clear();
    }
    state.failed = failedIn(snapshot);
    advance(state, snapshot.startOffset());
    Map<Long, Integer> ranks = new TreeMap<>();
    snapshot
        .stateBatches()
        .forEach(it ->
            merge(
                ranks, it.firstOffset(), it.lastOffset(), it.deliveryCount(), it.deliveryState()));
    state.ranks.forEach((offset, rank) -> {
      if (ranks.getOrDefault(offset, 0) < rank) {
        throw new InvariantBroken(
            ShareStateAdvances.class, "offset " + offset + " lost its state in " + snapshot);
      }
    });
    state.ranks.putAll(ranks);
  }

  private static void advance(State state, long start) {
    if (start < state.start) {
      throw new InvariantBroken(
          ShareStateAdvances.class, "the start offset fell from " + state.start + " to " + start);
    }
    state.start = start;
    state.ranks.headMap(start).clear();
  }

  private static void merge(Map<Long, Integer> ranks, long first, long last, int count, int state) {
    LongStream.rangeClosed(first, last)
        .forEach(offset -> ranks.merge(offset, count << Byte.SIZE | state, Math::max));
  }
}
