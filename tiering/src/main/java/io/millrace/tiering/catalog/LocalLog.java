package io.millrace.tiering.catalog;

import io.millrace.log.epoch.LeaderEpochs;
import io.millrace.tiering.store.Completion;
import java.util.List;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;

/// The leader's log, as far as a [CatalogRecovery] needs it.
public record LocalLog(
    long logStartOffset, long localStartOffset, LeaderEpochs epochs, Comparison comparison) {

  /// Compares stored records with local ones.
  @FunctionalInterface
  public interface Comparison {
    /// @param then gets an offset below which the segments have this log's history; at least the
    ///   local start
    void findCommonEnd(List<RemoteLogSegmentMetadata> ascending, Completion<Long> then);
  }

  /// For a replica that has lost its log.
  public static LocalLog empty() {
    return new LocalLog(
        0, Long.MAX_VALUE, new LeaderEpochs(), (_, then) -> then.onDone(Long.MAX_VALUE));
  }

  boolean isEmpty() {
    return localStartOffset == Long.MAX_VALUE;
  }
}
