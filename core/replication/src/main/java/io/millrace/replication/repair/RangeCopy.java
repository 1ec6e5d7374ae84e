package io.millrace.replication.repair;

import io.millrace.log.append.BatchFraming;
import io.millrace.log.format.BatchHeader;
import io.millrace.log.format.LogFiles;
import io.millrace.log.segment.CorruptRange;
import io.millrace.runtime.Disk;
import io.millrace.runtime.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/// What another replica of a compacted log has for the offsets of a corrupt range, gathered over
/// several fetches. Batches keep their first and last offset when they are compacted, so that none
/// reaches over the range's end.
final class RangeCopy {

  private final CorruptRange range;
  private final DiskFile batches;
  private final CRC32C crc = new CRC32C();
  private long next;

  /// The copy may be as large as a segment, so it goes to an unlinked file in the log's folder. The
  /// caller releases [#batches].
  RangeCopy(CorruptRange range, long logStartOffset, Disk disk, Path folder) throws IOException {
    Path path = LogFiles.file(folder, range.segmentOffset(), ".copy" + LogFiles.DELETED);
    this.batches = disk.open(path);
    try {
      disk.delete(path);
    } catch (IOException e) {
      batches.release();
      throw e;
    }
    this.range = range;
    this.next = Math.max(range.firstOffset(), logStartOffset);
  }

  CorruptRange range() {
    return range;
  }

  /// Where to read on.
  long next() {
    return next;
  }

  boolean isComplete() {
    return next >= range.nextOffset();
  }

  /// Takes what was fetched from [#next] on.
  ///
  /// @return false where it cannot be used
  boolean add(ByteBuffer bytes, int from, int length) throws IOException {
    int end = from + length;
    int at = from;
    for (int size = BatchFraming.sizeAt(bytes, at, end);
        size != BatchFraming.PARTIAL && !isComplete();
        size = BatchFraming.sizeAt(bytes, at, end)) {
      if (size == BatchFraming.MALFORMED || !BatchHeader.holds(bytes, at, size, crc)) {
        return false;
      }
      long last = BatchHeader.lastOffset(bytes, at);
      if (BatchHeader.baseOffset(bytes, at) >= range.nextOffset()) {
        next = range.nextOffset();
      } else if (last >= range.nextOffset()) {
        return false;
      } else if (last >= next) {
        batches.write(bytes.duplicate().clear().slice(at, size), batches.size());
        next = last + 1;
      }
      at += size;
    }
    return at > from;
  }

  DiskFile batches() {
    return batches;
  }
}
