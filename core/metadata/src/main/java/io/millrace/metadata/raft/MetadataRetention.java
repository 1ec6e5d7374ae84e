package io.millrace.metadata.raft;

import io.millrace.log.PartitionLog;
import io.millrace.log.RetentionResult;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.World;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.raft.MetadataLogConfig;
import org.apache.kafka.server.common.OffsetAndEpoch;
import org.apache.kafka.snapshot.RawSnapshotReader;
import org.apache.kafka.snapshot.Snapshots;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Deletes old snapshots, and the metadata log below them. Owned by the loop `raft`.
record MetadataRetention(
    World world,
    EventLoop loop,
    PartitionLog log,
    SnapshotFiles snapshots,
    MetadataLogConfig config) {

  private static final Logger LOG = LoggerFactory.getLogger(MetadataLog.class);

  /// Drops the oldest snapshot, and the log up to the next one, while log and snapshots together
  /// exceed `metadata.max.retention.bytes` or the oldest is older than `metadata.max.retention.ms`.
  /// The newest snapshot always stays.
  boolean maybeClean(long highWatermark) {
    boolean cleaned = false;
    List<OffsetAndEpoch> ids = snapshots.ids();
    for (int i = 0; i + 1 < ids.size(); i++) {
      String breach = retentionBreach(ids.get(i));
      if (breach == null || !deleteBefore(ids.get(i + 1), highWatermark, breach)) {
        break;
      }
      cleaned = true;
    }
    return cleaned;
  }

  private @Nullable String retentionBreach(OffsetAndEpoch oldest) {
    long bytes = log.size() + snapshots.totalBytes();
    if (config.retentionMaxBytes() >= 0 && bytes > config.retentionMaxBytes()) {
      return bytes + " bytes exceed metadata.max.retention.bytes=" + config.retentionMaxBytes();
    }
    if (config.retentionMillis() < 0) {
      return null;
    }
    RawSnapshotReader reader = snapshots.read(oldest).orElse(null);
    if (reader == null) {
      return null;
    }
    long age =
        world.clock().expiryMs()
            - Snapshots.lastContainedLogTimestamp(reader, new LogContext("[MetadataLog] "));
    return age > config.retentionMillis()
        ? "its age of " + age + " ms exceeds metadata.max.retention.ms=" + config.retentionMillis()
        : null;
  }

  boolean deleteBefore(OffsetAndEpoch id, long highWatermark, String reason) {
    OffsetAndEpoch latest = snapshots.latest().orElse(null);
    if (latest == null
        || !snapshots.contains(id)
        || id.offset() <= log.logStartOffset()
        || id.offset() > latest.offset()) {
      return false;
    }
    try {
      if (!log.incrementLogStartOffset(id.offset())) {
        return false;
      }
      RetentionResult retention = log.retention(world.clock().wallMs(), highWatermark).apply();
      List<Path> forgotten = snapshots.forgetBefore(id);
      LOG.info(
          "Metadata before snapshot {} is deleted: {} ({} snapshots, {} segments)",
          id,
          reason,
          forgotten.size(),
          retention.deletedSegments());
      deleteLater(retention.files());
      deleteLater(forgotten);
      return retention.deletedSegments() > 0 || !forgotten.isEmpty();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void deleteLater(List<Path> files) {
    if (files.isEmpty()) {
      return;
    }
    loop.schedule(
        config.internalDeleteDelayMillis() * 1_000_000,
        () -> world.workers().execute(() -> delete(files)));
  }

  private void delete(List<Path> files) {
    for (Path file : files) {
      try {
        world.disk().delete(file);
      } catch (IOException e) {
        LOG.warn("Could not delete {}; the next start will", file, e);
      }
    }
  }
}
