package io.millrace.log;

import io.millrace.log.codec.LargeBatches;
import io.millrace.log.codec.RecordStream;
import io.millrace.log.codec.UnreadableBatchException;
import io.millrace.log.format.BatchHeader;
import io.millrace.log.format.BatchScanner;
import io.millrace.log.format.LogFiles;
import io.millrace.log.segment.Segment;
import io.millrace.runtime.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;

/// Reads the timestamps of compressed records before retention deletes their segment by age.
///
/// Earlier releases stored compressed batches with the producer's max timestamp, which can be too
/// low. Replication copies such batches, so any segment may have one unless this leader has
/// validated it. Records are taken to be no newer than their file. So only a segment whose headers
/// have expired before its file is read, as after a backfill, and its file's time is the upper
/// limit of the result.
///
/// An instance is one step: created and [#finish]ed under the log's guard, and [#run] without it.
public final class RecordTimeCheck {

  private static final int STEP_BYTES = 1 << 20;
  private static final int BUFFER_BYTES = 1 << 16;

  private final StoredLog log;
  private final Segment segment;
  private final int revision;
  private final int size;
  private final long modifiedMs;
  private final DiskFile file;
  private int position;
  private long maxTimestamp = -1;
  private long bytesRead;

  RecordTimeCheck(StoredLog log, Segment segment) throws IOException {
    this.log = log;
    this.segment = segment;
    this.revision = log.offsets.revision();
    this.size = segment.size();
    this.position = segment.timesVerifiedSize();
    this.modifiedMs = log.disk.lastModifiedMs(segment.path(LogFiles.LOG));
    this.file = log.disk.openForRead(segment.path(LogFiles.LOG));
  }

  /// Whether a segment whose headers have expired may hold records that have not.
  static boolean isNeeded(StoredLog log, Segment segment, long nowMs) throws IOException {
    return segment.timesVerifiedSize() < segment.size()
        && !log.inventory.isIncomplete(segment.baseOffset())
        && log.disk.exists(segment.path(LogFiles.LOG))
        && nowMs - log.disk.lastModifiedMs(segment.path(LogFiles.LOG))
            <= log.config().retentionMs();
  }

  /// Reads the next part of the segment. Must be called once. Blocks.
  public void run() throws IOException {
    try {
      BatchScanner batches = new BatchScanner(file, position, size, BUFFER_BYTES, false);
      while (position < size && bytesRead < STEP_BYTES) {
        if (batches.next()) {
          read(batches);
          position += batches.size();
        } else {
          maxTimestamp = modifiedMs;
          position = size;
        }
      }
    } finally {
      file.release();
    }
  }

  private void read(BatchScanner batch) throws IOException {
    bytesRead += BatchHeader.SIZE;
    if (!BatchHeader.hasCompressedTimestamps(batch.header(), batch.at())) {
      return;
    }
    try (LargeBatches.Turn _ = LargeBatches.await(batch.size())) {
      ByteBuffer bytes = batch.whole().duplicate().clear().slice(batch.at(), batch.size());
      try (RecordStream records = RecordStream.openStored(bytes)) {
        maxTimestamp = Math.max(maxTimestamp, records.maxTimestamp());
        bytesRead += records.bytesRead();
      }
    } catch (UnreadableBatchException _) {
      maxTimestamp = modifiedMs;
      bytesRead += batch.size();
    }
  }

  /// Records the result, unless the log has changed meanwhile.
  public void finish() {
    if (log.offsets.revision() == revision) {
      segment.onTimesVerified(position, Math.min(maxTimestamp, modifiedMs));
    }
  }
}
