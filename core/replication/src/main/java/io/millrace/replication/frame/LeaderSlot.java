package io.millrace.replication.frame;

import io.millrace.runtime.DiskFile;
import io.millrace.runtime.Invariant;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// One partition in one stream, on the leader. The partition fills the slot's next row under its
/// guard, on any thread; the stream's loop sends the row.
///
/// The row grows while appends are adjacent in one file, up to a size limit. After that the slot
/// only notes the log end offset, and is refilled from the log when its row has been sent.
///
/// The methods that change the row return whether the caller must run [#wakeup] after its guard.
public final class LeaderSlot {

  private final FrameQueue queue;
  final boolean syncs;

  // Guarded by the queue.
  final Row next = new Row();
  private long logEndOffset;
  private boolean hasConsumers;
  boolean ready;
  boolean behind;
  boolean closed;

  // Owned by the stream's loop.
  private @Nullable FrameSource source;
  private long sentOffset;
  private long acknowledgedOffset;
  private long followerLogStartOffset;
  private long uncountedBytes;

  LeaderSlot(FrameQueue queue, int number, Join join) {
    this.queue = queue;
    this.syncs = join.syncs();
    next.slot = number;
    next.startOffset = join.logEndOffset();
    next.endOffset = join.logEndOffset();
    next.highWatermark = -1;
    next.logStartOffset = join.logStartOffset();
    logEndOffset = join.logEndOffset();
    sentOffset = join.logEndOffset();
    acknowledgedOffset = join.acknowledgedOffset();
    followerLogStartOffset = join.logStartOffset();
  }

  /// Accepts the join. On the stream's loop.
  public void attach(FrameSource leader) {
    source = leader;
  }

  public Runnable wakeup() {
    return queue.wakeup;
  }

  /// The time of the stream's latest request.
  public LongSupplier lastRequestNanos() {
    return queue;
  }

  /// The limit for a row of several batches.
  public int maxRowBytes() {
    return queue.maxRowBytes;
  }

  /// The end of the batches that the slot has taken. Under the partition's guard.
  public long endOffset() {
    return next.endOffset;
  }

  /// Offers the batches from `startOffset` to `endOffset`, with one reference to their file.
  public boolean offer(
      long startOffset, long endOffset, DiskFile file, long position, int length, boolean recent) {
    Invariant.check(startOffset < endOffset && length > 0, "F2: an empty range of batches");
    boolean retained = false;
    boolean wakes;
    synchronized (queue) {
      logEndOffset = Math.max(logEndOffset, endOffset);
      if (!closed && startOffset == next.endOffset) {
        if (next.file == null) {
          next.file = file;
          next.position = position;
          next.length = length;
          next.recent = recent;
          next.endOffset = endOffset;
          retained = true;
        } else if (continuesRow(file, position, length)) {
          next.length += length;
          next.endOffset = endOffset;
        }
      }
      wakes = queue.addBatch(this, length);
    }
    if (!retained) {
      file.release();
    }
    return wakes;
  }

  private boolean continuesRow(DiskFile file, long position, int length) {
    return file == next.file
        && position == next.position + next.length
        && length <= queue.maxRowBytes - next.length;
  }

  /// Notes the leader's offsets. A high watermark alone is urgent only if consumers wait for it.
  public boolean update(long logEnd, long highWatermark, long logStartOffset) {
    synchronized (queue) {
      boolean urgent =
          hasConsumers || logEnd > logEndOffset || logStartOffset != next.logStartOffset;
      logEndOffset = logEnd;
      next.highWatermark = highWatermark;
      next.logStartOffset = logStartOffset;
      return queue.add(this, urgent ? Urgency.DEFERRABLE : Urgency.LOW);
    }
  }

  /// Ends the slot, and tells the follower.
  public boolean evict(Fallback reason) {
    synchronized (queue) {
      next.fallback = reason;
      next.releaseFile();
      return queue.add(this, Urgency.IMMEDIATE);
    }
  }

  private void setHasConsumers(boolean now) {
    synchronized (queue) {
      hasConsumers = now;
      if (now && ready) {
        queue.add(this, Urgency.IMMEDIATE);
      }
    }
  }

  /// The row is on its way to the follower.
  void onSent(Row row) {
    Invariant.check(row.startOffset == sentOffset, "F2: a gap between the rows of a slot");
    sentOffset = row.endOffset;
    uncountedBytes += row.length;
  }

  /// The follower has everything below `offset`.
  void acknowledge(long offset) {
    Invariant.check(offset <= sentOffset, "F5: an acknowledgement beyond the sent batches");
    acknowledgedOffset = Math.max(acknowledgedOffset, offset);
    if (source != null) {
      source.acknowledge(acknowledgedOffset, sentOffset, followerLogStartOffset, uncountedBytes);
      uncountedBytes = 0;
    }
  }

  /// The follower has sent a STATUS command.
  void onStatus(long syncedOffset, long logStartOffset, boolean consumers) {
    setHasConsumers(consumers);
    followerLogStartOffset = logStartOffset;
    if (syncedOffset <= sentOffset) {
      acknowledge(syncs ? syncedOffset : acknowledgedOffset);
    } else {
      // The follower's former fetcher has appended a late response.
      detach(Fallback.LOG_MISMATCH);
      evict(Fallback.LOG_MISMATCH);
    }
  }

  void refill() {
    if (source != null) {
      source.refill();
    }
  }

  /// Whether its next batches must be read from the log. Under the queue's monitor.
  boolean needsRefill() {
    return next.file == null && next.endOffset < logEndOffset && next.fallback == Fallback.NONE;
  }

  /// The follower has left: no further row is sent.
  void close(Fallback reason) {
    synchronized (queue) {
      closed = true;
      next.releaseFile();
    }
    detach(reason);
  }

  private void detach(Fallback reason) {
    FrameSource leader = source;
    source = null;
    if (leader != null) {
      leader.detach(reason);
    }
  }
}
