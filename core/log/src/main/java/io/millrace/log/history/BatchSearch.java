package io.millrace.log.history;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// Searches for the last batch that two copies share. It goes backwards in ranges of doubling size,
/// and forwards within a range, so it reads about twice the part that differs, and holds one read
/// at a time.
///
/// @param from the start of the current range
/// @param to its end
/// @param offset the next one to compare
/// @param localBatches those from `offset` on; null until they are read
/// @param later the findings above the current range, which include no match
/// @param current those within it
record BatchSearch(
    Extent local,
    Extent other,
    long from,
    long to,
    long offset,
    @Nullable List<Batch> localBatches,
    Findings later,
    Findings current)
    implements Comparison.NeedBatches {
  private static final long NO_OFFSET = Long.MAX_VALUE;

  /// @param matchedEnd the end of the last batch that is the same; -1 for none
  /// @param unverified the first offset after it that may hold a data record
  /// @param unreadable whether a range after it could not be read
  /// @param diverged the first difference
  record Findings(
      long matchedEnd, long unverified, boolean unreadable, @Nullable Diverged diverged) {
    static final Findings NONE = new Findings(-1, NO_OFFSET, false, null);

    Findings followedBy(Findings next) {
      return diverged == null && next.matchedEnd >= 0
          ? next
          : new Findings(
              matchedEnd,
              Math.min(unverified, next.unverified),
              unreadable || next.unreadable,
              diverged == null ? next.diverged : diverged);
    }

    static Findings of(Batch batch, Comparison result) {
      if (result instanceof Same) {
        return new Findings(batch.nextOffset(), NO_OFFSET, false, null);
      }
      if (result instanceof Diverged diverged) {
        return new Findings(-1, batch.baseOffset(), false, diverged);
      }
      boolean unreadable = result instanceof Unknown it && it.reason() == Reason.UNREADABLE;
      return new Findings(
          -1, batch.hasData() || unreadable ? batch.baseOffset() : NO_OFFSET, unreadable, null);
    }
  }

  static Comparison start(Extent local, Extent other) {
    long end = Math.min(local.endOffset(), other.endOffset());
    return new BatchSearch(local, other, end, end, end, null, Findings.NONE, Findings.NONE)
        .continueAt(end, Findings.NONE);
  }

  @Override
  public Side side() {
    return localBatches == null ? Side.LOCAL : Side.OTHER;
  }

  @Override
  public Comparison onRead(List<Batch> batches) {
    if (localBatches == null) {
      return batches.isEmpty() || batches.getFirst().baseOffset() >= to
          ? continueAt(to, current)
          : new BatchSearch(local, other, from, to, offset, batches, later, current);
    }
    long next = Math.min(to, localBatches.getLast().nextOffset());
    if (!batches.isEmpty()) {
      next = Math.min(next, batches.getLast().nextOffset());
    }
    Findings found = current;
    int index = 0;
    for (Batch batch : localBatches) {
      if (batch.baseOffset() >= next) {
        break;
      }
      while (index < batches.size() && batches.get(index).lastOffset() < batch.baseOffset()) {
        index++;
      }
      Comparison result =
          index < batches.size()
              ? Histories.compareBatches(batch, batches.get(index))
              : new Unknown(Reason.COMPACTED, 0);
      found = found.followedBy(Findings.of(batch, result));
    }
    // Batches that end below the offset break the contract, and must not cause an endless search.
    return next > offset ? continueAt(next, found) : onUnreadable(to);
  }

  @Override
  public Comparison onUnreadable(long nextOffset) {
    return continueAt(
        Math.max(nextOffset, offset + 1), current.followedBy(new Findings(-1, offset, true, null)));
  }

  /// The first difference so far. Further reads can only find an earlier one.
  @Nullable Diverged divergence() {
    return current.followedBy(later).diverged;
  }

  private Comparison continueAt(long next, Findings found) {
    if (next < to) {
      return new BatchSearch(local, other, from, to, next, null, later, found);
    }
    Findings all = found.followedBy(later);
    long start = Math.max(local.startOffset(), other.startOffset());
    if (all.matchedEnd >= 0 || from <= start) {
      return conclude(all);
    }
    long earlier = Math.max(start, from - Math.max(1, 2 * (to - from)));
    return new BatchSearch(local, other, earlier, from, earlier, null, all, Findings.NONE);
  }

  private Comparison conclude(Findings all) {
    long end = Math.min(local.endOffset(), other.endOffset());
    boolean trimmed =
        all.matchedEnd < 0
            && (local.startOffset() < other.startOffset() || local.startOffset() >= end);
    long verifiedEnd = trimmed ? local.startOffset() : Math.min(all.unverified, end);
    if (all.diverged instanceof Diverged diverged) {
      return new Diverged(
          diverged.offset(), Math.min(verifiedEnd, diverged.offset()), diverged.evidence());
    }
    if (all.matchedEnd >= end || end == 0) {
      return Histories.compareEnds(local.endOffset(), other.endOffset());
    }
    if (all.unreadable) {
      return new Unknown(Reason.UNREADABLE, verifiedEnd);
    }
    return new Unknown(trimmed ? Reason.TRIMMED : Reason.COMPACTED, verifiedEnd);
  }
}
