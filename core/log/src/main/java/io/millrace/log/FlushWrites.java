package io.millrace.log;

import io.millrace.log.producer.PendingSnapshots;
import io.millrace.log.segment.IndexFlush;
import io.millrace.log.writeback.DeferredWrite;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a full flush writes before it syncs: pending index entries, the manifest and producer
/// snapshots. The constructor and [#complete] run under the log's guard and make no disk call; all
/// else runs without it.
final class FlushWrites {

  private final List<IndexFlush> indexes = new ArrayList<>();
  private final @Nullable DeferredWrite manifest;
  private final PendingSnapshots.Writes snapshots;
  private boolean hasIndexes;
  private boolean hasSnapshots;

  FlushWrites(StoredLog log, FlushProgress progress) {
    for (int i = progress.firstUnindexed(log.segments); i < log.segments.count(); i++) {
      log.segments.get(i).prepareIndexFlush(indexes);
    }
    boolean takesSnapshot = log.isClosed() || log.isSnapshotDue();
    if (takesSnapshot) {
      log.stageSnapshot();
    }
    // Recovery trusts the transaction indexes below a snapshot.
    manifest = takesSnapshot ? log.inventory.deferUpdate() : null;
    snapshots = log.snapshots.pending().prepare();
  }

  /// Writes at most once.
  void write() throws IOException {
    for (IndexFlush index : indexes) {
      if (!index.write()) {
        return;
      }
    }
    hasIndexes = true;
    if (manifest != null) {
      manifest.run();
    }
    hasSnapshots = true;
    for (DeferredWrite snapshot : snapshots.snapshots()) {
      hasSnapshots &= snapshot.run();
    }
  }

  /// As [#write], where the volume is synced next.
  void writeAndRelease() throws IOException {
    try {
      write();
    } finally {
      releaseFiles();
    }
  }

  /// False if the disk was full, or the log has changed an index meanwhile.
  boolean hasIndexes() {
    return hasIndexes;
  }

  void syncIndexes() throws IOException {
    for (IndexFlush index : indexes) {
      index.sync();
    }
  }

  void releaseFiles() {
    indexes.forEach(IndexFlush::release);
  }

  /// Follows the sync of the new snapshots.
  void deleteSuperseded() throws IOException {
    if (hasSnapshots) {
      snapshots.deletion().run();
    }
  }

  void complete() {
    indexes.forEach(index -> index.complete(hasIndexes));
    if (manifest != null) {
      manifest.complete();
    }
    snapshots.snapshots().forEach(DeferredWrite::complete);
    snapshots.deletion().complete();
  }
}
