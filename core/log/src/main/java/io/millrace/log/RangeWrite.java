package io.millrace.log;

import io.millrace.log.segment.CorruptRange;
import io.millrace.log.segment.Segment;
import io.millrace.runtime.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;

/// Batches of another replica that are written over the beginning of a corrupt range. Readers are
/// refused the range until [#finish], so that [#run] needs no guard: a part of a page has to be
/// read before it is written, and old pages lie on the disk.
///
/// Who runs it sees to it that nobody cuts the log meanwhile.
public final class RangeWrite {

  private final RangeRepair repair;
  private final Segment segment;
  private final CorruptRange range;
  private final ByteBuffer batches;
  private final long nextOffset;
  private final DiskFile file;

  RangeWrite(
      RangeRepair repair,
      Segment segment,
      CorruptRange range,
      ByteBuffer batches,
      long nextOffset,
      DiskFile file) {
    this.repair = repair;
    this.segment = segment;
    this.range = range;
    this.batches = batches;
    this.nextOffset = nextOffset;
    this.file = file;
  }

  /// Blocks, without the guard. Batches that leave a part of the range are synced here, because a
  /// follower acknowledges them with its next fetch. The caller syncs [RepairOutcome.Whole].
  public void run() throws IOException {
    file.write(batches.duplicate(), range.position());
    if (batches.remaining() < range.length()) {
      file.sync();
    }
  }

  /// Under the guard.
  public RepairOutcome finish() {
    return repair.finish(segment, range, batches, nextOffset, file);
  }

  /// Gives the file back. Any thread.
  public void release() {
    file.release();
  }
}
