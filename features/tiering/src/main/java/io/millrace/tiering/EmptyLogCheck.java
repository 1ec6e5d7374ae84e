package io.millrace.tiering;

import io.millrace.runtime.Invariant;
import io.millrace.tiering.catalog.Catalog;
import io.millrace.tiering.catalog.CatalogRecovery;
import io.millrace.tiering.catalog.LocalLog;
import io.millrace.tiering.catalog.PartitionSegments;
import io.millrace.tiering.catalog.RemoteSegment;
import io.millrace.tiering.host.TierHost;
import io.millrace.tiering.store.Completion;
import io.millrace.tiering.store.NotOwnerException;
import io.millrace.tiering.store.StoreMetadata;
import java.io.IOException;
import java.util.Collection;
import org.apache.kafka.common.TopicIdPartition;

/// Completes the catalog before a replica with an empty log becomes leader. The disk that held the
/// log may have held the catalog too, and the leader must not assign stored offsets again.
///
/// @param then gets the log start that the store has recorded
record EmptyLogCheck(
    TierHost host,
    Catalog catalog,
    TopicIdPartition partition,
    int leaderEpoch,
    LocalLog.Saver saver,
    Completion<Long> then) {

  void begin() {
    catalog.confirm(partition, host.control().then(_ -> onConfirmed(), then::onFailed));
  }

  private void onConfirmed() {
    StoreMetadata store = host.store().metadata();
    if (store.isReadOnly()) {
      then.onDone(0L);
      return;
    }
    store.checkOwner(
        partition,
        host.settings().clusterId(),
        leaderEpoch,
        host.control().then(_ -> recover(), this::onFailed));
  }

  private void recover() {
    new CatalogRecovery(
            host,
            catalog,
            partition,
            leaderEpoch,
            LocalLog.empty(saver),
            Completion.of(this::onRecovered, this::onFailed))
        .begin();
  }

  private void onRecovered(CatalogRecovery.Result result) {
    Collection<RemoteSegment> known =
        Invariant.present(catalog.segmentsOf(partition), "a recovered catalog").all();
    long end =
        known.stream()
            .filter(RemoteSegment::isLive)
            .mapToLong(RemoteSegment::endOffset)
            .max()
            .orElse(0);
    if (result.vanished().stream().anyMatch(segment -> segment.endOffset() >= end)) {
      then.onFailed(new IOException("the store lacks the last segment that its manifest lists"));
    } else if (result.hasManifest() || end > 0) {
      then.onDone(result.deletedBelow());
    } else {
      host.store()
          .metadata()
          .compare(
              partition,
              RemoteSegment.metadataOf(known),
              host.control().then(this::onCompared, this::onFailed));
    }
  }

  private void onCompared(StoreMetadata.Comparison found) {
    if (found.firstUnknownOffset() == Long.MAX_VALUE) {
      then.onDone(0L);
    } else {
      then.onFailed(new IOException("the store has segments, but no intact manifest"));
    }
  }

  /// A partition that is known to have no remote segment does not wait for a failing store.
  private void onFailed(IOException failure) {
    boolean unused =
        catalog.isOriginal(partition)
            && catalog.segmentsOf(partition) instanceof PartitionSegments known
            && known.all().stream().noneMatch(RemoteSegment::isLive);
    if (unused || failure instanceof NotOwnerException) {
      then.onDone(0L);
    } else {
      then.onFailed(failure);
    }
  }
}
