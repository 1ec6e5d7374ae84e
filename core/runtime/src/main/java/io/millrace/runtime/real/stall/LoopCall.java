package io.millrace.runtime.real.stall;

import io.millrace.runtime.CacheLines;
import io.millrace.runtime.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// A disk call that another thread executes for a connection loop. The loop reuses the instance
/// until it abandons a call; the instance and its buffer then belong to the hanging thread.
final class LoopCall {
  static final int BUFFER_BYTES = 32 << 10;
  private static final long ABANDONED = -2;

  /// Odd while a call runs. Completion and abandonment compete for the next change.
  private final AtomicLong sequence = new AtomicLong();

  private final Transfer transfer = new Transfer();
  private @Nullable ByteBuffer buffer;
  private @Nullable Device device;
  private CallKind kind = CallKind.ENTRY;
  private DiskAction<?> action = transfer;
  private KernelThread thread = KernelThread.UNKNOWN;
  private boolean mustSucceed;
  private @Nullable Object result;
  private @Nullable Throwable failure;

  /// A read or write that allocates nothing.
  private final class Transfer implements DiskAction.Command {
    @Nullable DiskFile file;
    @Nullable ByteBuffer bytes;
    @Nullable ByteBuffer rest;
    long position;

    @Override
    public void execute() throws IOException {
      DiskFile target = Objects.requireNonNull(file);
      ByteBuffer data = Objects.requireNonNull(bytes);
      ByteBuffer more = rest;
      bytes = null;
      rest = null;
      if (kind == CallKind.WRITE) {
        target.write(data, position);
        if (more != null && sequence.get() != ABANDONED) {
          target.write(more, position + data.limit());
        }
      } else {
        target.read(data, position);
      }
    }
  }

  /// @param rest written after `bytes`, unless the call is abandoned by then
  DiskAction<?> transfer(
      DiskFile file, ByteBuffer bytes, @Nullable ByteBuffer rest, long position) {
    transfer.file = file;
    transfer.bytes = bytes;
    transfer.rest = rest;
    transfer.position = position;
    return transfer;
  }

  /// Memory that the loop does not reuse while the call hangs.
  ByteBuffer buffer(int bytes) {
    if (buffer == null) {
      buffer = CacheLines.allocate(BUFFER_BYTES);
    }
    return buffer.clear().limit(bytes);
  }

  /// @param required whether the loop assumes success if it abandons the call
  void prepare(Device target, CallKind callKind, DiskAction<?> work, boolean required) {
    device = target;
    kind = callKind;
    action = work;
    mustSucceed = required;
    result = null;
    failure = null;
  }

  /// @return false if the loop has abandoned the call
  boolean execute(Watchdog watchdog) {
    Device target = Objects.requireNonNull(device);
    thread = KernelThread.current();
    long running = sequence.incrementAndGet();
    watchdog.wake();
    boolean timed = target.times().isDue(kind, watchdog.coarseNanos());
    long startNanos = timed ? System.nanoTime() : 0;
    try {
      result = action.run();
    } catch (Throwable thrown) {
      failure = thrown;
    }
    if (timed) {
      target.times().record(kind, System.nanoTime() - startNanos);
    }
    if (sequence.compareAndSet(running, running + 1)) {
      return true;
    }
    if (result instanceof DiskFile opened) {
      opened.release();
    }
    target.onAbandonedReturn(mustSucceed ? failure : null);
    return false;
  }

  long sequence() {
    return sequence.get();
  }

  /// Whether the current call needs only CPU time to continue.
  boolean isRunnable() {
    return thread.isRunnable();
  }

  /// Abandons the call with this sequence number, if it is still running.
  boolean abandon(long observed) {
    Device target = device;
    return (observed & 1) == 1
        && target != null
        && target.blockIf(() -> sequence.compareAndSet(observed, ABANDONED));
  }

  /// Null if the call was abandoned.
  @Nullable Object result() throws IOException {
    if (sequence.get() == ABANDONED) {
      return null;
    }
    if (failure != null) {
      throw rethrow(failure);
    }
    return result;
  }

  static IOException rethrow(Throwable failure) {
    if (failure instanceof RuntimeException unchecked) {
      throw unchecked;
    }
    if (failure instanceof Error error) {
      throw error;
    }
    return (IOException) failure;
  }
}
