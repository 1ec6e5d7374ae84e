package io.millrace.runtime.real;

import io.millrace.runtime.ReceiveBuffer;
import io.millrace.runtime.real.LoopMemory.Block;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelConfig;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.util.UncheckedBooleanSupplier;
import org.jspecify.annotations.Nullable;

/// What one connection has received and not yet handled, and where its next read goes: behind those
/// bytes, in the same memory. Netty asks for that memory before each read ([Reads#allocate]).
///
/// Invariants: (R1) the memory's writer index is the end of what was received; (R2) bytes from
/// [#readIndex] on are never moved while a handler is called.
final class ReceiveMemory implements RecvByteBufAllocator {

  /// A read into less room than this is not worth its system call; what is left is moved first.
  private static final int LEAST_ROOM = LoopMemory.STANDARD_BYTES / 8;

  /// Reads of one connection before the others of its loop get their turn.
  private static final int READS_IN_A_ROW = 2;

  private static final int FIRST_RATIONED_BYTES = 8 * 1024;

  /// Keeps a paused socket in the poll set.
  private static final int SPARE_BYTES = 256;

  private final LoopMemory memory;
  private final boolean outgoing;
  private @Nullable Block block;
  private int readIndex;
  private int needed;
  private boolean paused;

  /// The peer has sent a frame that standard memory did not hold. Its next ones begin in wide
  /// memory, where they need not move.
  private boolean sendsLongFrames;

  /// @param outgoing whether this node has opened the connection, and so receives responses
  ReceiveMemory(LoopMemory memory, boolean outgoing) {
    this.outgoing = outgoing;
    this.memory = memory;
  }

  @Override
  public ExtendedHandle newHandle() {
    return new Reads();
  }

  int readableBytes() {
    return block == null ? 0 : block.netty.writerIndex() - readIndex;
  }

  /// While the handler takes nothing, reads only fill the present memory.
  void setPaused(boolean now) {
    paused = now;
  }

  boolean hasRoom() {
    return block != null && block.netty.isWritable();
  }

  /// Shows the received bytes to a handler.
  void show(ReceiveBuffer in) {
    Block shown = block;
    if (shown != null) {
      in.set(shown.view.clear(), readIndex, shown.netty.writerIndex());
    }
  }

  /// Takes in bytes that came by another way than [Reads]: decrypted ones.
  void add(ByteBuf bytes) {
    while (bytes.isReadable()) {
      ByteBuf into = room();
      into.writeBytes(bytes, Math.min(bytes.readableBytes(), into.writableBytes()));
    }
  }

  /// What a handler took, and how long the frame is that it left ([ReceiveBuffer]).
  void handled(int newReadIndex, int frameBytes) {
    readIndex = newReadIndex;
    needed = frameBytes;
  }

  /// The end of a read: gives the memory back to the loop if there is nothing in it, and where that
  /// is scarce, keeps no more than what is unfinished needs.
  void endRead() {
    Block held = block;
    int unfinished = readableBytes();
    if (unfinished == 0) {
      release();
    } else if (held != null && isRationed()) {
      int enough = paused ? unfinished + SPARE_BYTES : rationedCapacity(unfinished);
      if (held.capacity() > 2L * enough) {
        moveTo(memory.takeExactly(unfinished + SPARE_BYTES), held, unfinished);
      }
    } else if (held != null && paused && Math.max(needed, unfinished) <= LEAST_ROOM) {
      // Thousands of connections may wait for their turn. The spare half takes pipelined requests.
      if (held.capacity() >= LoopMemory.STANDARD_BYTES) {
        moveTo(memory.takeSmall(2 * unfinished), held, unfinished);
      }
    } else if (held != null && (memory.isScarce() || held.isOverflow())) {
      shrink(held, unfinished);
    }
  }

  private void shrink(Block held, int unfinished) {
    boolean isLarge = held.capacity() > LoopMemory.STANDARD_BYTES;
    int enough = Math.max(needed, unfinished + LEAST_ROOM);
    if (isLarge && enough > held.capacity() / 2) {
      return; // The rest of a large frame goes here.
    }
    if (unfinished > LoopMemory.STANDARD_BYTES / 2) {
      if (isLarge) {
        moveTo(memory.take(enough), held, unfinished);
      }
    } else if (held.capacity() >= LoopMemory.STANDARD_BYTES) {
      moveTo(memory.takeSmall(unfinished), held, unfinished);
    }
  }

  /// Memory that the connection holds.
  int heldBytes() {
    return block == null ? 0 : block.capacity();
  }

  void release() {
    Block held = block;
    if (held != null) {
      block = null;
      readIndex = 0;
      needed = 0;
      memory.giveBack(held);
    }
  }

  /// Memory to read into, with the unfinished frame in front of its writer index.
  ByteBuf room() {
    if (isRationed()) {
      return rationedRoom();
    }
    Block into = block;
    if (into == null) {
      boolean wide = sendsLongFrames && memory.hasWide();
      into = memory.take(wide ? LoopMemory.WIDE_BYTES : LoopMemory.STANDARD_BYTES);
      block = into;
      readIndex = into.start;
      return into.netty;
    }
    int unfinished = into.netty.writerIndex() - readIndex;
    if (unfinished == 0) {
      into.clear();
      readIndex = into.start;
      return into.netty;
    }
    int missing = Math.max(needed - unfinished, 1);
    int room = into.netty.writableBytes();
    boolean endsHere = needed > unfinished && into.capacity() > LoopMemory.STANDARD_BYTES;
    if (room >= Math.max(missing, LEAST_ROOM)
        || (endsHere && room >= missing)
        || (paused && room > 0)) {
      return into.netty;
    }
    if (outgoing && needed > Math.max(LoopMemory.WIDE_BYTES, into.capacity())) {
      Block whole = memory.takeOverflow(needed);
      if (whole == null && !memory.isScarce()) {
        whole = memory.takeForResponse(needed);
      }
      if (whole != null) {
        return moveTo(whole, into, unfinished);
      }
    }
    // Until the whole frame may be allocated, growing at each read would take quadratic time.
    if (room >= LEAST_ROOM && needed > maxCapacity(unfinished)) {
      return into.netty;
    }
    return move(into, unfinished, missing);
  }

  /// Whether buffers end with the current frame. Later requests then stay in the kernel, so a
  /// connection that must wait for memory holds little.
  boolean isRationed() {
    return !outgoing && memory.isExhausted();
  }

  private ByteBuf rationedRoom() {
    Block into = block;
    int unfinished = readableBytes();
    if (into == null || unfinished == 0) {
      release();
      into = memory.takeExactly(FIRST_RATIONED_BYTES);
      block = into;
      readIndex = into.start;
    }
    int leastRoom = paused ? 1 : Math.clamp(needed - unfinished, 1, SPARE_BYTES);
    return into.netty.writableBytes() >= leastRoom
        ? into.netty
        : moveTo(memory.takeExactly(rationedCapacity(unfinished)), into, unfinished);
  }

  private int rationedCapacity(int unfinished) {
    if (needed <= unfinished) {
      return unfinished + Math.clamp(unfinished / 4, FIRST_RATIONED_BYTES, LoopMemory.WIDE_BYTES);
    }
    long grown =
        needed > LoopMemory.STANDARD_BYTES
            ? maxCapacity(unfinished)
            : Math.max(2L * unfinished, FIRST_RATIONED_BYTES);
    return (int) Math.min(needed, grown);
  }

  private static long maxCapacity(int unfinished) {
    return Math.max(4L * unfinished, LoopMemory.STANDARD_BYTES);
  }

  /// Makes room at the end: the frame moves to the front, of larger memory if need be. Memory grows
  /// at most fourfold a time, so that a peer gets it for bytes that it has sent, not for bytes that
  /// it has announced.
  private ByteBuf move(Block from, int unfinished, int missing) {
    long enough = (long) unfinished + Math.max(missing, LEAST_ROOM);
    int capacity = (int) Math.min(enough, maxCapacity(unfinished));
    sendsLongFrames |= capacity > LoopMemory.STANDARD_BYTES;
    return moveTo(capacity <= from.capacity() ? from : memory.take(capacity), from, unfinished);
  }

  private ByteBuf moveTo(Block to, Block from, int unfinished) {
    to.view.clear().put(to.start, from.view.clear(), readIndex, unfinished);
    to.netty.setIndex(to.start, to.start + unfinished);
    readIndex = to.start;
    if (to != from) {
      block = to;
      memory.giveBack(from);
    }
    return to.netty;
  }

  /// Netty's side of it: an allocation before each read, and whether to read once more.
  private final class Reads implements ExtendedHandle {
    private int attempted;
    private int last;
    private int count;
    private boolean wanted = true;

    @Override
    public ByteBuf allocate(ByteBufAllocator alloc) {
      return room().retain();
    }

    @Override
    public int guess() {
      return LoopMemory.STANDARD_BYTES;
    }

    @Override
    public void reset(ChannelConfig config) {
      count = 0;
      wanted = config.isAutoRead();
    }

    @Override
    public void incMessagesRead(int messages) {
      count += messages;
    }

    @Override
    public void lastBytesRead(int bytes) {
      last = bytes;
    }

    @Override
    public int lastBytesRead() {
      return last;
    }

    @Override
    public void attemptedBytesRead(int bytes) {
      attempted = bytes;
    }

    @Override
    public int attemptedBytesRead() {
      return attempted;
    }

    @Override
    public boolean continueReading() {
      return wanted && !paused && count < READS_IN_A_ROW && last > 0 && last == attempted;
    }

    @Override
    public boolean continueReading(UncheckedBooleanSupplier maybeMore) {
      return continueReading();
    }

    @Override
    public void readComplete() {}
  }
}
