package io.millrace.log.journal;

import static io.millrace.runtime.Invariant.check;

import io.millrace.log.segment.LogSegments;
import io.millrace.log.segment.Segment;
import io.millrace.runtime.Disk;
import io.millrace.runtime.DiskFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// How far one log is durable, and the [Claim]s with which the journal continues from there. Under
/// the log's guard.
///
/// ```
///  spare  --the journal takes the first batches of a segment-->   bound to that segment
///  bound  --a flush has synced the segment, after its roll-->     deleted
///  bound  --the segment is truncated, replaced or deleted-->      deleted
/// ```
///
/// Only a flush creates claims: enough for the active segment and the next one, so that neither a
/// first write nor a roll waits for a flush. It also makes the folder and the topic id durable.
public final class Coverage {

  private static final long NO_SEGMENT = -1;

  private record Binding(Claim claim, long segmentOffset) {}

  private final List<Claim> spare = new ArrayList<>(0);
  private final List<Binding> bound = new ArrayList<>(0);

  /// Of flushes that have not completed, including overtaken ones. Their files may exist.
  private final List<ClaimChange> unconfirmed = new ArrayList<>(0);

  /// Counts the completed flushes that have changed the claims.
  private int generation;

  // The log is durable up to this place, in the journal or in its segments.
  private long segmentOffset = NO_SEGMENT;
  private int position;

  private long endOffset;

  /// Everything below is in the journal or synced.
  public long endOffset() {
    return endOffset;
  }

  public boolean hasClaims() {
    return !spare.isEmpty() || !bound.isEmpty() || !unconfirmed.isEmpty();
  }

  /// Whether only a flush can give the journal a place to continue from.
  public boolean needsFlush() {
    return segmentOffset == NO_SEGMENT || (spare.isEmpty() && bound.isEmpty());
  }

  /// The batches that the journal must take next, from one segment; null if it has no claim for it.
  public @Nullable Extent uncovered(LogSegments segments, long logEndOffset) throws IOException {
    if (segments.at(segmentOffset) == null) {
      return null;
    }
    int index = segments.floor(segmentOffset);
    if (position == segments.get(index).size() && index + 1 < segments.count()) {
      segmentOffset = segments.get(++index).baseOffset();
      position = 0;
    }
    Claim claim = claimOn(segmentOffset);
    if (claim == null && !spare.isEmpty()) {
      claim = spare.removeLast();
      bound.add(new Binding(claim, segmentOffset));
    }
    if (claim == null) {
      return null;
    }
    Segment segment = segments.get(index);
    DiskFile file = segment.file();
    file.retain();
    int length = segment.size() - position;
    return new Extent(
        claim, segmentOffset, file, position, length, segments.endOffset(index, logEndOffset));
  }

  private @Nullable Claim claimOn(long segment) {
    for (int i = 0; i < bound.size(); i++) {
      if (bound.get(i).segmentOffset == segment) {
        return bound.get(i).claim;
      }
    }
    return null;
  }

  /// The journal has synced an extent. It is ignored if a truncation or a flush has passed it.
  public void onJournaled(Extent extent) {
    Claim claim = claimOn(segmentOffset);
    if (claim != null && claim.id() == extent.claim().id()) {
      check(
          extent.position() <= position, "J1: an acknowledgement after bytes that are not durable");
      position = Math.max(position, extent.position() + extent.length());
      endOffset = Math.max(endOffset, extent.endOffset());
    }
  }

  /// For a flush of all segments. A claim on the active one stays, because the journal may add
  /// entries while that flush runs.
  ///
  /// @param ids null if the log gets no new claims
  public ClaimChange prepareChange(Path folder, long activeOffset, @Nullable LongSupplier ids) {
    List<Claim> created = new ArrayList<>(0);
    int wanted = claimOn(activeOffset) == null ? 2 : 1;
    while (ids != null && spare.size() + created.size() < wanted) {
      created.add(new Claim(folder, ids.getAsLong()));
    }
    List<Claim> ended =
        bound.stream().filter(it -> it.segmentOffset < activeOffset).map(Binding::claim).toList();
    ClaimChange change = new ClaimChange(generation, ended, created);
    if (!created.isEmpty()) {
      unconfirmed.add(change);
    }
    return change;
  }

  /// For the last flush of a closed log (J7).
  public ClaimChange prepareClose() {
    List<Claim> all = new ArrayList<>(bound.stream().map(Binding::claim).toList());
    all.addAll(spare);
    unconfirmed.forEach(change -> all.addAll(change.created()));
    return new ClaimChange(generation, all, List.of());
  }

  /// Whether no other flush has changed the claims since this change was prepared.
  public boolean isCurrent(ClaimChange change) {
    return change.generation() == generation;
  }

  /// The change is durable.
  public void onChanged(ClaimChange change) {
    unconfirmed.remove(change);
    if (!change.isEmpty()) {
      generation++;
      bound.removeIf(it -> change.ended().contains(it.claim));
      spare.addAll(change.created());
      // The others are overtaken now, and create no more files.
      unconfirmed.removeIf(other -> !other.hasFiles());
    }
  }

  /// A flush has synced all segments, and the last one up to `size`.
  public void onFlushed(long activeOffset, int size) {
    if (activeOffset > segmentOffset || (activeOffset == segmentOffset && size > position)) {
      segmentOffset = activeOffset;
      position = size;
    }
  }

  /// Another file, complete and synced, is about to get the name of this segment.
  public void onReplacing(Disk disk, long replacedOffset) throws IOException {
    if (claimOn(replacedOffset) instanceof Claim claim) {
      claim.delete(disk);
    }
    if (replacedOffset == segmentOffset) {
      segmentOffset = NO_SEGMENT;
    }
  }

  public boolean hasClaimBelow(long offset) {
    return bound.stream().anyMatch(it -> it.segmentOffset < offset);
  }

  /// Ends the claims on the segments below an offset, durably, so that a replay can tell their
  /// deletion from a loss (J3). Blocks, unless a flush has ended them.
  public void beforeDeletion(Disk disk, LogSegments segments, long belowOffset) throws IOException {
    List<Binding> ending = bound.stream().filter(it -> it.segmentOffset < belowOffset).toList();
    if (ending.isEmpty()) {
      return;
    }
    // A power failure may still undo the deletion.
    for (Binding binding : ending) {
      if (segments.at(binding.segmentOffset) instanceof Segment segment) {
        segment.file().sync();
      }
    }
    Path folder = ending.getFirst().claim.folder();
    disk.syncDirectory(folder);
    for (Binding binding : ending) {
      binding.claim.delete(disk);
    }
    disk.syncDirectory(folder);
    bound.removeAll(ending);
  }

  /// Makes the log independent of the journal, durably, so that it may be truncated. Blocks.
  ///
  /// @return an offset below which the segments are synced
  public long withdraw(Disk disk, LogSegments segments) throws IOException {
    segmentOffset = NO_SEGMENT;
    for (Binding binding : bound) {
      if (segments.at(binding.segmentOffset) instanceof Segment segment) {
        segment.file().sync();
      }
    }
    // After a failure, the files may be gone and may come back. No entry must name them again.
    List<Binding> ending = List.copyOf(bound);
    bound.replaceAll(it -> new Binding(it.claim, Long.MIN_VALUE));
    for (Binding binding : ending) {
      binding.claim.delete(disk);
    }
    if (!ending.isEmpty()) {
      disk.syncDirectory(ending.getFirst().claim.folder());
      bound.clear();
    }
    long synced = endOffset;
    endOffset = 0;
    return synced;
  }
}
