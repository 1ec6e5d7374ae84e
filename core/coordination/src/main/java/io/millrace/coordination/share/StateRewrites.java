package io.millrace.coordination.share;

import io.millrace.coordination.share.SharePosition.Range;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.coordinator.share.ShareGroupOffset;
import org.apache.kafka.server.share.persister.PersisterStateBatch;

/// The changes of a share-partition's state that move it backwards. Kafka's merge of state batches
/// cannot express them, so each result is stored as a snapshot.
final class StateRewrites {
  // Kafka's ids of delivery states.
  private static final byte AVAILABLE = 0;
  private static final byte ACKNOWLEDGED = 2;
  private static final byte ARCHIVED = 4;

  private StateRewrites() {}

  /// Discards the state of all offsets from `end` on.
  static ShareGroupOffset truncated(ShareGroupOffset state, long end) {
    List<PersisterStateBatch> kept =
        state.stateBatches().stream()
            .filter(it -> it.firstOffset() < end)
            .map(it -> part(it, it.firstOffset(), Math.min(it.lastOffset() + 1, end)))
            .toList();
    return next(state, Math.min(state.startOffset(), end), kept);
  }

  /// Makes finished offsets available again, with a delivery count of 0. The start offset moves
  /// back to the first of them, and all other finished offsets stay finished.
  ///
  /// @param offsets ascending
  static ShareGroupOffset reopened(ShareGroupOffset state, List<Range> offsets) {
    long start = state.startOffset();
    List<PersisterStateBatch> stored = new ArrayList<>(state.stateBatches());
    if (!offsets.isEmpty() && offsets.getFirst().start() < start) {
      start = offsets.getFirst().start();
      stored.addFirst(new PersisterStateBatch(start, state.startOffset() - 1, ARCHIVED, (short) 0));
    }
    List<PersisterStateBatch> batches = new ArrayList<>();
    int next = 0;
    for (PersisterStateBatch batch : stored) {
      long from = batch.firstOffset();
      long end = batch.lastOffset() + 1;
      while (from < end) {
        while (next < offsets.size() && offsets.get(next).end() <= from) {
          next++;
        }
        Range range = next < offsets.size() ? offsets.get(next) : new Range(end, end);
        boolean inside = range.start() <= from;
        long to = Math.min(end, inside ? range.end() : range.start());
        batches.add(
            inside && isFinished(batch)
                ? new PersisterStateBatch(from, to - 1, AVAILABLE, (short) 0)
                : part(batch, from, to));
        from = to;
      }
    }
    return next(state, start, batches);
  }

  static List<Range> finished(List<PersisterStateBatch> batches) {
    return batches.stream()
        .filter(StateRewrites::isFinished)
        .map(it -> new Range(it.firstOffset(), it.lastOffset() + 1))
        .toList();
  }

  /// The number of batches that the state has if each unfinished offset becomes one.
  static long maxBatches(ShareGroupOffset state) {
    return state.stateBatches().stream()
        .mapToLong(it -> isFinished(it) ? 1 : it.lastOffset() - it.firstOffset() + 1)
        .sum();
  }

  private static boolean isFinished(PersisterStateBatch batch) {
    return batch.deliveryState() == ACKNOWLEDGED || batch.deliveryState() == ARCHIVED;
  }

  private static PersisterStateBatch part(PersisterStateBatch batch, long start, long end) {
    return new PersisterStateBatch(start, end - 1, batch.deliveryState(), batch.deliveryCount());
  }

  private static ShareGroupOffset next(
      ShareGroupOffset state, long start, List<PersisterStateBatch> batches) {
    long finished = finished(batches).stream().mapToLong(Range::size).sum();
    return state
        .builderSupplier()
        .setSnapshotEpoch(state.snapshotEpoch() + 1)
        .setStartOffset(start)
        .setStateBatches(batches)
        .setDeliveryCompleteCount(Math.clamp(finished, 0, Integer.MAX_VALUE))
        .build();
  }
}
