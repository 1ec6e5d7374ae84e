package io.millrace.tiering;

import io.millrace.tiering.catalog.Catalog;
import io.millrace.tiering.catalog.Change;
import io.millrace.tiering.catalog.LocalLog;
import io.millrace.tiering.catalog.PartitionSegments;
import io.millrace.tiering.catalog.RemoteSegment;
import io.millrace.tiering.host.TierHost;
import io.millrace.tiering.store.Completion;
import io.millrace.tiering.store.SegmentStore.Done;
import io.millrace.tiering.store.transfer.Call;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import org.apache.kafka.common.TopicIdPartition;

/// Discards all remote segments of a compacted mirror before it copies its source again.
///
/// After a crash, the leader continues behind the remaining segments. The order makes that safe:
/// they either reach beyond the divergence, which the link then detects again, or they form a
/// prefix that the source continues.
record MirrorDiscard(
    TierHost host,
    Catalog catalog,
    TopicIdPartition partition,
    int leaderEpoch,
    long divergence,
    Completion<Done> then) {

  void begin() {
    // No remote segment will serve the log, so no key can be missing.
    LocalLog.Saver none = (_, _, _) -> Call.of(Done.DONE);
    new EmptyLogCheck(host, catalog, partition, leaderEpoch, none, thenDiscard()).begin();
  }

  private <T> Completion<T> thenDiscard() {
    return host.control().then(_ -> discard(), then::onFailed);
  }

  private void discard() {
    if (!(catalog.segmentsOf(partition) instanceof PartitionSegments segments)) {
      then.onFailed(new IOException(Catalog.TOPIC + " is being reloaded"));
      return;
    }
    List<Change> changes =
        segments.all().stream()
            .filter(segment -> !segment.isDiscarded())
            .sorted(
                Comparator.comparing((RemoteSegment segment) -> segment.endOffset() > divergence)
                    .thenComparing(RemoteSegment::endOffset, Comparator.reverseOrder()))
            .limit(Catalog.MOST_CHANGES)
            .map(segment -> Change.discarding(host, segment))
            .toList();
    if (changes.isEmpty()) {
      then.onDone(Done.DONE);
    } else {
      catalog.write(partition, leaderEpoch, changes, thenDiscard());
    }
  }
}
