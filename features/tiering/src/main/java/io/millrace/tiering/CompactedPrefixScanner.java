package io.millrace.tiering;

import io.millrace.log.LogView;
import io.millrace.log.tier.CompactedPrefix;
import io.millrace.log.tier.CompactedPrefixScan;
import io.millrace.replication.partition.Partition;
import io.millrace.tiering.host.TierHost;
import io.millrace.tiering.store.Completion;
import java.io.IOException;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Scans a replica's log for its [CompactedPrefix] whenever that is unknown.
final class CompactedPrefixScanner {

  private static final Logger LOG = LoggerFactory.getLogger(CompactedPrefixScanner.class);

  private final TierHost host;
  private final Partition partition;
  private boolean scanning;

  CompactedPrefixScanner(TierHost host, Partition partition) {
    this.host = host;
    this.partition = partition;
  }

  /// Waits until the replica is in sync: before that, it may still fetch compacted batches.
  void maybeScan() {
    if (scanning || !partition.isInSync()) {
      return;
    }
    partition.queryAnyReplica(
        -1,
        (log, _) -> {
          if (log.config().tier().enabled() && partition.tierable().compactedPrefix() == null) {
            scanning = true;
            step(log, partition.tierable().scan());
          }
        });
  }

  private void step(LogView log, CompactedPrefixScan scan) {
    Completion<Optional<CompactedPrefix>> next =
        host.control()
            .then(
                result ->
                    result.ifPresentOrElse(prefix -> onScanned(log, prefix), () -> step(log, scan)),
                this::onFailed);
    host.files().submit(scan::step, next);
  }

  private void onScanned(LogView scanned, CompactedPrefix prefix) {
    scanning = false;
    partition.queryAnyReplica(
        -1,
        (log, _) -> {
          if (log == scanned) {
            partition.tierable().onScanned(prefix);
          }
        });
  }

  private void onFailed(IOException failure) {
    LOG.warn(
        "{}: the scan for compacted segments failed and will be retried: {}",
        partition.topicPartition(),
        failure.toString());
    host.control().after(host.settings().longestBackoffMs(), () -> scanning = false);
  }
}
