package io.millrace.replication.frame;

/// One partition in one stream, on the follower: the values that the replica and its fetcher
/// exchange without the partition's guard. Each field has one writer.
public final class FollowerSlot {

  /// The synced offset of a slot that is acknowledged by frame.
  public static final long NOT_SYNCING = -1;

  private final Runnable wakeup;

  // Written by the replica, under its guard.
  private volatile long syncedOffset = NOT_SYNCING;
  private volatile long logStartOffset;
  private volatile boolean hasConsumers;
  private volatile Fallback fallback = Fallback.NONE;

  /// Written by the fetcher.
  private volatile long deferredHighWatermark = -1;

  /// @param wakeup runs on any thread, without the guard, after the replica has changed a value
  public FollowerSlot(Runnable wakeup) {
    this.wakeup = wakeup;
  }

  public Runnable wakeup() {
    return wakeup;
  }

  /// @return whether a value has changed
  public boolean publish(long synced, long logStart, boolean consumers) {
    if (synced == syncedOffset && logStart == logStartOffset && consumers == hasConsumers) {
      return false;
    }
    syncedOffset = synced;
    logStartOffset = logStart;
    hasConsumers = consumers;
    return true;
  }

  public void close(Fallback reason) {
    fallback = reason;
  }

  /// `NONE` until the replica has closed the slot.
  public Fallback fallback() {
    return fallback;
  }

  public long syncedOffset() {
    return syncedOffset;
  }

  /// The one that survives a crash.
  public long logStartOffset() {
    return logStartOffset;
  }

  public boolean hasConsumers() {
    return hasConsumers;
  }

  /// The leader's latest high watermark that came without batches; -1 before the first.
  public long deferredHighWatermark() {
    return deferredHighWatermark;
  }

  public void defer(long highWatermark) {
    deferredHighWatermark = highWatermark;
  }
}
