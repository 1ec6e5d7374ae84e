package io.millrace.log.epoch;

import java.util.function.BiConsumer;

/// Read-only access to a log's leader epochs.
public interface EpochsView {

  /// A copy with the epochs that begin below the offset.
  LeaderEpochs below(long offset);

  /// -1 when there is none.
  int latestEpoch();

  /// -1 when there is none.
  int earliestEpoch();

  /// The end of `epoch`: the start of the next higher one, or `logEndOffset` for the latest. An
  /// epoch above the latest is undefined.
  EpochEnd endOffsetFor(int epoch, long logEndOffset);

  /// Like [#endOffsetFor], for a log whose leader does not record its own epoch: an epoch above the
  /// latest ends at the log end.
  EpochEnd mirroredEndOffsetFor(int epoch, long logEndOffset);

  /// The first offset with this epoch or a later one. Rises with the log start offset, unless the
  /// epoch is pinned.
  long startOffsetFor(int epoch, long logEndOffset);

  /// The epoch that the record at `offset` has, -1 when the offset lies before all that is known.
  int epochForOffset(long offset);

  /// Every entry in ascending order.
  void forEach(BiConsumer<Integer, Long> action);
}
