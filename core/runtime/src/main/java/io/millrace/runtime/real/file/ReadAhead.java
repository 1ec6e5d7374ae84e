package io.millrace.runtime.real.file;

import io.millrace.runtime.DiskFile;
import java.util.IdentityHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Has what one connection sends of files loaded in time. Touched by its loop only.
///
/// A consumer that met a cold page and reads on is followed: its next fetch is loaded while this
/// one is sent. The kernel reads ahead, too, but on the thread that sends. It also takes its pages
/// for cached while the device still fills them, so the loop would wait.
///
/// A consumer of cached files is never followed, and costs nothing here.
public final class ReadAhead {

  /// No more is loaded ahead than the consumer has read in a row, and than this.
  static final int MOST_BYTES = 4 << 20;

  /// So many files of a connection are followed. A fetch of more keeps the device busy by itself.
  static final int MOST_FILES = 16;

  /// A consumer's way through one file.
  private static final class Trail {
    final long start;

    /// Behind what was sent.
    long sent;

    /// The range that was ordered last.
    long orderedFrom;

    long orderedTo;
    volatile boolean loading;

    Trail(long start) {
      this.start = start;
      this.sent = start;
      this.orderedTo = start;
    }

    /// A response may end within a batch, which the next one repeats.
    boolean leadsTo(long position) {
      return position >= Math.max(start, sent - MOST_BYTES)
          && position <= Math.max(sent, orderedTo);
    }

    boolean isLoading(long position, int length) {
      return loading && position < orderedTo && position + length > orderedFrom;
    }
  }

  private final ColdReads reads;

  /// Holds no reference to the files. Made for the first cold part: most connections meet none.
  private @Nullable Map<DiskFile, Trail> trails;

  public ReadAhead(ColdReads reads) {
    this.reads = reads;
  }

  /// Whether the range can be sent without waiting for the device.
  public boolean isWarm(DiskFile file, long position, int length) {
    Trail trail = trailOf(file);
    return (trail == null || !trail.isLoading(position, length))
        && file.isResident(position, length);
  }

  /// Loads a range that is needed now, then runs `then` on another thread.
  public void warm(DiskFile file, long position, int length, Runnable then) {
    reads.warm(file, position, length, then);
  }

  /// The range leaves now. The caller holds a reference to the file.
  ///
  /// @param wasCold whether it had to wait for [#warm]
  public void onSending(DiskFile file, long position, int length, boolean wasCold) {
    Trail trail = trailOf(file);
    if (trail != null && trail.leadsTo(position)) {
      trail.sent = position + length;
      loadAhead(file, trail);
    } else if (wasCold) {
      begin(file, position).sent = position + length;
    }
  }

  private @Nullable Trail trailOf(DiskFile file) {
    return trails == null ? null : trails.get(file);
  }

  private Trail begin(DiskFile file, long position) {
    if (trails == null || trails.size() == MOST_FILES) {
      trails = new IdentityHashMap<>(MOST_FILES);
    }
    Trail trail = new Trail(position);
    trails.put(file, trail);
    return trail;
  }

  /// One load of a file at a time, in order, so that the kernel sees a sequential reader.
  private void loadAhead(DiskFile file, Trail trail) {
    long ahead = Math.min(MOST_BYTES, trail.sent - trail.start);
    if (trail.loading || trail.orderedTo - trail.sent > ahead / 2) {
      return;
    }
    trail.orderedFrom = Math.max(trail.sent, trail.orderedTo);
    trail.orderedTo = trail.sent + ahead;
    int length = (int) (trail.orderedTo - trail.orderedFrom);
    if (!file.isResident(trail.orderedFrom, length)) {
      trail.loading = true;
      reads.warm(file, trail.orderedFrom, length, () -> trail.loading = false);
    }
  }
}
