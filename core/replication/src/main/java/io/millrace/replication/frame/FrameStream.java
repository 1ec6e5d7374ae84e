package io.millrace.replication.frame;

import io.millrace.runtime.Connection;
import io.millrace.runtime.Invariant;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.function.DoubleSupplier;
import org.jspecify.annotations.Nullable;

/// The leader's side of one stream: executes the follower's requests, and writes a frame for each.
/// Belongs to the connection's loop.
public final class FrameStream {

  /// Acknowledged rows or refills in one step. Each takes a partition's guard.
  static final int SLICE = 256;

  /// Commands in one step. Each takes a guard too, and a follower that syncs sends one for each
  /// partition in each pipelined request, so a turn often has the commands of two requests.
  private static final int COMMAND_SLICE = SLICE / 2;

  private final FrameSource.Lookup leaders;
  private final FrameQueue queue;
  private final FrameTicks ticks;
  private final FrameWriter frame = new FrameWriter();
  private final SentFrames sent = new SentFrames();

  /// By number; null where the follower has left.
  private final ArrayList<@Nullable LeaderSlot> slots = new ArrayList<>();

  private long sentFrames;
  private long acknowledgedFrames;
  private int maxBytes;

  /// The commands of the latest request that are not executed yet.
  private @Nullable ByteBuffer unexecuted;

  /// @param wakeup runs on any thread when a frame becomes due after [#isDue] has returned false
  /// @param utilization of the stream's loop
  public FrameStream(
      FrameSource.Lookup leaders, Runnable wakeup, DoubleSupplier utilization, long nowNanos) {
    this.leaders = leaders;
    this.queue = new FrameQueue(wakeup);
    this.ticks = new FrameTicks(queue, utilization, nowNanos);
  }

  /// Executes the tagged field of a [FrameRequest]. The previous request must have its frame.
  ///
  /// @param maxFrameBytes limits the records in the next frame
  /// @return false while [#executeSlice] must follow
  /// @throws FrameProtocolException after which only [#close] may be called
  public boolean onRequest(
      ByteBuffer in, int position, int length, int maxFrameBytes, long nowNanos) {
    require(length >= FrameRequest.HEADER_BYTES, "a truncated frame request");
    require(in.getLong(position) == sentFrames, "a frame request out of order");
    long frames = in.getLong(position + Long.BYTES);
    require(
        frames >= acknowledgedFrames && frames <= sentFrames,
        "an acknowledgement of frames that are not in flight");
    require(sentFrames - frames < SentFrames.MAX_FRAMES, "too many unacknowledged frames");
    maxBytes = maxFrameBytes;
    int rowBytes = Math.max(0, Math.min(maxBytes, in.getInt(position + 2 * Long.BYTES)));
    if (rowBytes != queue.maxRowBytes) {
      queue.maxRowBytes = rowBytes;
    }
    queue.lastRequestNanos = nowNanos;
    acknowledgedFrames = frames;
    if (length > FrameRequest.HEADER_BYTES) {
      ByteBuffer commands = in.slice(position, length).position(FrameRequest.HEADER_BYTES);
      execute(commands);
      if (commands.hasRemaining()) {
        unexecuted = ByteBuffer.allocate(commands.remaining()).put(commands).flip();
        return false;
      }
    }
    return sent.acknowledge(frames);
  }

  /// Continues [#onRequest]. All commands precede the acknowledgement (F3).
  public boolean executeSlice() {
    if (unexecuted != null && unexecuted.hasRemaining()) {
      execute(unexecuted);
      return false;
    }
    unexecuted = null;
    return sent.acknowledge(acknowledgedFrames);
  }

  private void execute(ByteBuffer commands) {
    try {
      for (int n = 0; n < COMMAND_SLICE && commands.hasRemaining(); n++) {
        byte type = commands.get();
        int number = commands.getInt();
        switch (type) {
          case FrameRequest.JOIN -> join(number, Join.read(commands));
          case FrameRequest.STATUS ->
              slot(number).onStatus(commands.getLong(), commands.getLong(), commands.get() != 0);
          case FrameRequest.LEAVE -> leave(number, Fallback.forCode(commands.get()));
          default -> throw new FrameProtocolException("a frame command of type " + type);
        }
      }
    } catch (BufferUnderflowException _) {
      throw new FrameProtocolException("a truncated frame command");
    }
  }

  private void join(int number, Join join) {
    if (number == slots.size() && number < FrameRequest.MAX_SLOTS) {
      slots.add(null);
    }
    require(
        number >= 0 && number < slots.size() && slots.get(number) == null,
        "a join of a slot that is not free");
    require(
        join.acknowledgedOffset() == join.logEndOffset()
            || (join.syncs() && join.acknowledgedOffset() < join.logEndOffset()),
        "a join that acknowledges another offset than its log end");
    var slot = new LeaderSlot(queue, number, join);
    slots.set(number, slot);
    leaders.join(join, slot);
  }

  private void leave(int number, Fallback reason) {
    slot(number).close(reason);
    slots.set(number, null);
  }

  private LeaderSlot slot(int number) {
    LeaderSlot slot = number >= 0 && number < slots.size() ? slots.get(number) : null;
    if (slot == null) {
      throw new FrameProtocolException("a frame command for the unused slot " + number);
    }
    return slot;
  }

  /// Whether the request should get its frame now.
  ///
  /// @param forHighWatermarks whether high watermarks that no consumer waits for are reason enough
  public boolean isDue(boolean forHighWatermarks, long nowNanos) {
    return ticks.isDue(forHighWatermarks ? Urgency.LOW : Urgency.DEFERRABLE, nowNanos);
  }

  /// When to call [#isDue] again without a wakeup: at the caller's deadline, or at an earlier tick.
  public long nextPollNanos(long deadlineNanos) {
    return ticks.nextPollNanos(deadlineNanos);
  }

  /// Writes the response to the latest request.
  ///
  /// @return false while [#writeSlice] must follow
  public boolean writeFrame(Connection out, int correlationId, int heldMicros) {
    for (int n = Math.min(SLICE, queue.behindCount()); n > 0; n--) {
      LeaderSlot behind = queue.takeBehind();
      if (behind != null) {
        behind.refill();
      }
    }
    queue.drainTo(frame, maxBytes);
    for (int i = 0; i < frame.count(); i++) {
      Row row = frame.row(i);
      if (row.length > 0) {
        LeaderSlot slot = Invariant.present(slots.get(row.slot), "F7: the slot of a row");
        slot.onSent(row);
        if (!slot.syncs) {
          sent.add(sentFrames, slot, row.endOffset);
        }
      }
    }
    frame.writeHead(out, correlationId, sentFrames++, heldMicros);
    return frame.writeRows(out);
  }

  public boolean writeSlice(Connection out) {
    return frame.writeRows(out);
  }

  /// Detaches all partitions, and releases their files.
  public void close() {
    for (LeaderSlot slot : slots) {
      if (slot != null) {
        slot.close(Fallback.DISCONNECTED);
      }
    }
    slots.clear();
    frame.discard();
  }

  private static void require(boolean holds, String problem) {
    if (!holds) {
      throw new FrameProtocolException(problem);
    }
  }
}
