package io.millrace.network.request.connection;

import io.millrace.network.request.memory.MemoryShares;
import io.millrace.network.request.traffic.ApplicationUsage;
import io.millrace.runtime.EventLoop;
import java.util.LinkedHashSet;
import org.jspecify.annotations.Nullable;

/// Bounds the memory of one loop's small unfinished requests and unread responses.
///
/// | held, to the loop's share | consequence |
/// |---|---|
/// | 3/4 | requests over 32 KiB claim their memory, and none starts behind an unread response |
/// | 1 | stalled connections are closed: unauthenticated ones first, then the longest idle |
/// | 2 | small requests claim their memory too, and the largest applications are not read |
///
/// [MemoryWatch] closes the connections. Confined to the loop.
final class LoopMemory {
  // Deferred connections are resumed gradually, because each may read at once.
  private static final long RESUME_INTERVAL_NANOS = 10_000_000L;
  private static final int FIRST_READ_BYTES = 16 * 1024;
  private static final int MAX_RESUMED = 128;

  private final EventLoop loop;
  private final long limit;
  private final long maxQueuedResponseBytes;

  /// The steps that resume the deferred connections.
  private final LinkedHashSet<Runnable> deferred = new LinkedHashSet<>();

  private Runnable onChange = () -> {};
  private long held;
  private long heldByUnidentified;
  private int holdingApplications;
  private boolean resuming;

  /// Responses on the heap that wait for their turn.
  private long queuedResponseBytes;

  LoopMemory(EventLoop loop, MemoryShares shares, int loops) {
    this.loop = loop;
    this.limit = shares.loopBytes();
    this.maxQueuedResponseBytes = shares.heapBytes() / 8 / loops;
  }

  /// @param listener runs after each change of [#held]
  void setListener(Runnable listener) {
    onChange = listener;
  }

  long heldByUnidentified() {
    return heldByUnidentified;
  }

  /// Bytes that this loop's connections hold, large requests aside.
  long held() {
    return held;
  }

  /// Whether more requests should not be kept in memory.
  boolean isShort() {
    return held > limit / 4 * 3;
  }

  boolean isExhausted() {
    return held > 2 * limit;
  }

  boolean tryQueueResponse(int bytes) {
    if (queuedResponseBytes + bytes > maxQueuedResponseBytes) {
      return false;
    }
    queuedResponseBytes += bytes;
    return true;
  }

  void onResponseDequeued(int bytes) {
    queuedResponseBytes -= bytes;
  }

  /// A connection holds more, or less.
  ///
  /// @param owner null for an unidentified connection
  void add(@Nullable ApplicationUsage owner, long bytes) {
    if (bytes == 0) {
      return;
    }
    held += bytes;
    if (owner == null) {
      heldByUnidentified += bytes;
    } else {
      long before = owner.heldBytes();
      owner.addHeldBytes(bytes);
      holdingApplications += Long.signum(before + bytes) - Long.signum(before);
    }
    onChange.run();
  }

  /// Queues a connection that holds nothing, if its application holds at least the average.
  boolean tryDefer(ApplicationUsage owner, Runnable resume) {
    if (owner.heldBytes() * holdingApplications < Math.max(limit, held - heldByUnidentified)) {
      return false;
    }
    deferred.add(resume);
    maybeScheduleResume();
    return true;
  }

  void cancelDeferral(Runnable resume) {
    deferred.remove(resume);
  }

  private void maybeScheduleResume() {
    if (!resuming && !deferred.isEmpty()) {
      resuming = true;
      loop.schedule(RESUME_INTERVAL_NANOS, this::resume);
    }
  }

  private void resume() {
    resuming = false;
    int count = Math.clamp(Math.ceilDiv(2 * limit - held, FIRST_READ_BYTES), 0, MAX_RESUMED);
    for (; count > 0 && !deferred.isEmpty(); count--) {
      deferred.removeFirst().run();
    }
    maybeScheduleResume();
  }
}
