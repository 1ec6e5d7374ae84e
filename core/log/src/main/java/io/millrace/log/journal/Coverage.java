package io.millrace.log.journal;

import static io.millrace.runtime.Invariant.check;

import io.millrace.log.segment.LogSegments;
import io.millrace.log.segment.Segment;
import io.millrace.runtime.Disk;
import io.millrace.runtime.DiskFile;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// How far the journal has made one log durable. Under the log's guard.
///
/// Only a flush gives a log a [Claim], for its active segment. So all before the journal's first
/// entry is durable, and so are the names of segment and folder.
public final class Coverage {

  private @Nullable Claim claim;

  /// The claimed segment is durable up to here, by the journal or by itself.
  private int position;

  private long endOffset;

  /// The claim's file may be gone, and may come back: a withdrawal was begun.
  private boolean withdrawn;

  public @Nullable Claim claim() {
    return claim;
  }

  /// Everything below is in the journal or synced.
  public long endOffset() {
    return endOffset;
  }

  public boolean claims(long segmentOffset) {
    return claim != null && !withdrawn && claim.segmentOffset() == segmentOffset;
  }

  /// What the journal lacks of the active segment; null where it has no claim on it.
  public @Nullable Extent uncovered(Segment active, long logEndOffset) throws IOException {
    if (claim == null || !claims(active.baseOffset())) {
      return null;
    }
    DiskFile file = active.file();
    file.retain();
    return new Extent(claim, file, position, active.size() - position, logEndOffset);
  }

  /// The journal has synced an extent. It counts for nothing where its claim has ended meanwhile.
  public void onJournaled(Extent extent) {
    if (holds(extent.claim())) {
      check(
          extent.position() <= position, "J1: an acknowledgement after bytes that are not durable");
      position = Math.max(position, extent.position() + extent.length());
      endOffset = Math.max(endOffset, extent.endOffset());
    }
  }

  /// A flush has synced the active segment up to `size`, and left this claim on it.
  public void onFlushed(@Nullable Claim left, int size) {
    position = left != null && holds(left) ? Math.max(position, size) : size;
    claim = left;
    withdrawn = false;
  }

  private boolean holds(Claim other) {
    return !withdrawn && Claim.same(claim, other);
  }

  /// Another file, complete and synced, is about to get the name of this segment.
  public void onReplacing(Disk disk, long segmentOffset) throws IOException {
    if (claim != null && claim.segmentOffset() == segmentOffset) {
      claim.delete(disk);
    }
  }

  /// Makes the log independent of the journal, durably, so that it may be truncated. Blocks.
  ///
  /// @return an offset below which the segments are synced
  public long withdraw(Disk disk, LogSegments segments) throws IOException {
    Claim ending = claim;
    if (ending != null) {
      Segment segment = segments.at(ending.segmentOffset());
      if (segment != null) {
        segment.file().sync();
      }
      withdrawn = true;
      ending.delete(disk);
      disk.syncDirectory(ending.folder());
      claim = null;
    }
    long synced = endOffset;
    endOffset = 0;
    return synced;
  }
}
