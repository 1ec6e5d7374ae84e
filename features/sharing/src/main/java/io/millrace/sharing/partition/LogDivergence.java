package io.millrace.sharing.partition;

import io.millrace.coordination.share.ShareHistory;
import io.millrace.replication.partition.Partition;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Compares stored share state with the leader's log by leader epochs, as consumers do (KIP-320).
/// After an unclean election or a power loss, new records reuse offsets that the state has
/// finished.
///
/// @param logEpoch the log's latest epoch; -1 for a mirror, whose epochs change with its source
/// @param offset the state of earlier offsets refers to records of this log
record LogDivergence(int logEpoch, long offset) {
  private static final long NONE = Long.MAX_VALUE;

  /// Null if this broker no longer leads in `leaderEpoch`.
  static @Nullable LogDivergence find(Partition partition, int leaderEpoch, ShareHistory stored) {
    if (partition.copiesUpstream()) {
      return new LogDivergence(-1, NONE);
    }
    AtomicReference<@Nullable LogDivergence> found = new AtomicReference<>();
    partition.query(
        leaderEpoch,
        (log, _) -> {
          boolean earlier = stored.logEpoch() >= 0 && stored.logEpoch() < log.latestEpoch();
          found.set(
              new LogDivergence(
                  log.latestEpoch(),
                  earlier ? partition.endOfEpoch(stored.logEpoch()).endOffset() : NONE));
        });
    return found.get();
  }
}
