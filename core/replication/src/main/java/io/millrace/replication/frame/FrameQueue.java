package io.millrace.replication.frame;

import java.util.ArrayDeque;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The slots of one stream that have something to send, in the order of their arrival. A monitor
/// that also guards their rows.
final class FrameQueue implements LongSupplier {

  /// Bounds the step that collects the rows, and the leader's record of a frame.
  static final int MAX_ROWS = 2048;

  /// A frame of this size leaves without waiting for a tick, since a larger one would save little.
  /// It is less than a full batch of the Java producer.
  private static final int FULL_FRAME_BYTES = 12 << 10;

  /// A smaller batch costs about as much, so twelve batches of any size fill a frame.
  private static final int MIN_BATCH_BYTES = 1 << 10;

  final Runnable wakeup;
  volatile int maxRowBytes;
  volatile long lastRequestNanos;

  private final ArrayDeque<LeaderSlot> ready = new ArrayDeque<>();
  private final ArrayDeque<LeaderSlot> behind = new ArrayDeque<>();
  private volatile int behindCount;

  /// The highest among the ready slots.
  private Urgency urgency = Urgency.LOW;

  /// The least urgency that ends the wait of a parked request; null if none waits.
  private @Nullable Urgency wakeOn;

  /// The size of the batches that were added since the last frame, as [#addBatch] counts it.
  private long addedBytes;

  FrameQueue(Runnable wakeup) {
    this.wakeup = wakeup;
  }

  @Override
  public long getAsLong() {
    return lastRequestNanos;
  }

  /// The slot's row has changed. Under this monitor.
  ///
  /// @return whether the stream's loop must be woken
  boolean add(LeaderSlot slot, Urgency ofChange) {
    if (slot.closed) {
      return false;
    }
    if (!slot.ready) {
      slot.ready = true;
      ready.add(slot);
    }
    noteIfBehind(slot);
    if (ofChange.isAtLeast(urgency)) {
      urgency = ofChange;
    }
    if (wakeOn != null && urgency.isAtLeast(wakeOn)) {
      wakeOn = null;
      return true;
    }
    return false;
  }

  /// As [#add], for an append of `length` bytes.
  boolean addBatch(LeaderSlot slot, int length) {
    addedBytes += Math.max(length, MIN_BATCH_BYTES);
    return add(slot, addedBytes >= FULL_FRAME_BYTES ? Urgency.IMMEDIATE : Urgency.DEFERRABLE);
  }

  private void noteIfBehind(LeaderSlot slot) {
    if (!slot.behind && slot.needsRefill()) {
      slot.behind = true;
      behind.add(slot);
      behindCount = behind.size();
    }
  }

  /// Whether a frame is due. If not, the change that makes it due asks for a wakeup.
  synchronized boolean isDue(Urgency least) {
    boolean due = !behind.isEmpty() || (!ready.isEmpty() && urgency.isAtLeast(least));
    wakeOn = due ? null : least;
    return due;
  }

  int behindCount() {
    return behindCount;
  }

  /// Null if the slot needs no refill any more.
  synchronized @Nullable LeaderSlot takeBehind() {
    LeaderSlot slot = behind.remove();
    behindCount = behind.size();
    slot.behind = false;
    return !slot.closed && slot.needsRefill() ? slot : null;
  }

  /// Moves rows into the frame. The first one with batches goes in whatever its size.
  synchronized void drainTo(FrameWriter frame, int maxBytes) {
    long bytes = 0;
    for (LeaderSlot slot = ready.peek(); slot != null; slot = ready.peek()) {
      if (frame.count() == MAX_ROWS || (bytes > 0 && bytes + slot.next.length > maxBytes)) {
        break;
      }
      ready.remove();
      slot.ready = false;
      if (!slot.closed) {
        bytes += slot.next.length;
        slot.next.moveTo(frame.addRow());
        noteIfBehind(slot);
      }
    }
    urgency = ready.isEmpty() ? Urgency.LOW : Urgency.IMMEDIATE;
    addedBytes = 0;
    wakeOn = null;
  }
}
