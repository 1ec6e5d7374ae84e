package io.millrace.log;

import io.millrace.log.format.LogFiles;
import io.millrace.log.segment.Segment;
import io.millrace.runtime.DiskFile;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// A segment as it was at one moment, to be read without the log's guard: appends go on behind
/// `size`, a cut or an exchange of segments is told by `revision`.
///
/// @param file opened for the holder, who releases it
/// @param baseOffset of the segment
/// @param limitOffset base offset of the next segment, or the log's end
/// @param size bytes of whole batches
/// @param epochBefore leader epoch that the record before the segment has, -1 when not known
/// @param sealed whether another segment follows
/// @param logStartOffset what lies below is deleted, and only waits for its file to go
/// @param flushedOffset below, everything has reached the device
/// @param revision another one where batches may lie elsewhere
public record ScrubView(
    DiskFile file,
    long baseOffset,
    long limitOffset,
    int size,
    int epochBefore,
    boolean sealed,
    long logStartOffset,
    long flushedOffset,
    int revision) {

  static @Nullable ScrubView of(StoredLog log, long offset, long recoveryPoint) throws IOException {
    int index = log.segments.floorOrFirst(offset);
    log.inventory.verify(log.segments.get(index));
    Segment segment = log.segments.get(index);
    if (offset >= log.offsets.end()) {
      return null;
    }
    // A handle of its own: thousands of old segments would each keep theirs open.
    DiskFile file = log.disk.openForRead(segment.path(LogFiles.LOG));
    return new ScrubView(
        file,
        segment.baseOffset(),
        log.endOffset(index),
        segment.size(),
        log.epochs().epochForOffset(segment.baseOffset() - 1),
        index + 1 < log.segments.count(),
        log.offsets.start(),
        recoveryPoint,
        log.offsets.revision());
  }
}
