package io.millrace.runtime.real;

import io.millrace.runtime.CacheLines;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/// The receive buffers of one loop: 256 KiB each, lent to connections that have something
/// unfinished. Touched by its loop only, so thousands of idle connections share a handful, and so
/// do those that keep a request unfinished: where many do, each has to move what it holds to memory
/// of that size.
///
/// A few wide blocks serve longer frames, such as the responses to a busy follower. New memory for
/// each would have to be zeroed first. Responses that exceed them have a pool of their own.
final class LoopMemory {

  /// Measured from 128 KiB to 1 MiB: no difference. Fits the level-2 cache.
  static final int STANDARD_BYTES = 256 * 1024;

  /// Kafka's usual `max.request.size`, and the most that standard memory grows to in one step.
  static final int WIDE_BYTES = 4 * STANDARD_BYTES;

  /// Wide blocks take half as much memory as the standard ones, at most.
  private static final int KEPT_FOR_EACH_WIDE = 8;

  private static final int MOST_KEPT = 64;
  private static final int LEAST_KEPT = 4;

  /// The part of the direct memory that standard blocks may keep for good, over all loops.
  private static final int KEPT_PART = 16;

  /// The part of the direct memory beyond which clients' sockets are not read ahead.
  private static final int SHARE_PART = 8;

  private static final int CIPHERTEXT_BYTES = 64 * 1024;
  private static final int SMALLEST_BYTES = 512;
  private static final int MAX_POOLED_BYTES = 64 * 1024;

  /// Room for three responses of the default `replica.fetch.response.max.bytes`.
  private static final long MAX_RESPONSE_POOL_BYTES = 33L << 20;

  /// So many connections may keep standard memory for what is unfinished, where the next read
  /// continues in place. More hold it only if they are slow.
  private final int kept;

  private final long shareBytes;
  private final OverflowMemory overflow;
  private final SendWindow sendWindow;
  private final ArrayDeque<Block> spare = new ArrayDeque<>();
  private final ArrayDeque<Block> spareWide = new ArrayDeque<>();
  private final ArrayDeque<Block> spareResponses = new ArrayDeque<>();

  /// How much the pool of response blocks may still grow. Lent blocks count too.
  private long responseBudget;

  private @Nullable ByteBuf ciphertext;
  private int standardLent;
  private int wideLent;
  private long bytesLent;

  /// @param directBytes what the process has
  /// @param loops that share it
  LoopMemory(long directBytes, int loops, OverflowMemory overflow) {
    this.overflow = overflow;
    this.shareBytes = directBytes / SHARE_PART / loops;
    long share = directBytes / KEPT_PART / loops / STANDARD_BYTES;
    this.kept = Math.clamp(share, LEAST_KEPT, MOST_KEPT);
    this.sendWindow = new SendWindow(directBytes / KEPT_PART / loops);
    this.responseBudget = Math.min(share * STANDARD_BYTES, MAX_RESPONSE_POOL_BYTES);
  }

  /// Memory of at least `bytes` bytes.
  Block take(int bytes) {
    if (bytes <= STANDARD_BYTES) {
      return lend(spare.isEmpty() ? new Block(STANDARD_BYTES) : spare.removeLast());
    }
    if (bytes <= WIDE_BYTES && hasWide()) {
      return lend(spareWide.isEmpty() ? new Block(WIDE_BYTES) : spareWide.removeLast());
    }
    return lend(new Block(bytes));
  }

  /// Reusable memory for a response of more than [#WIDE_BYTES]; null if the pool is exhausted.
  @Nullable Block takeForResponse(int bytes) {
    long spareBytes = 0;
    for (Block block : spareResponses) {
      if (block.capacity() >= bytes) {
        spareResponses.remove(block);
        return lend(block);
      }
      spareBytes += block.capacity();
    }
    long capacity = (long) Math.ceilDiv(bytes, WIDE_BYTES) * WIDE_BYTES;
    if (capacity > responseBudget + spareBytes) {
      return null;
    }
    releaseSpareResponses();
    Block block = new Block((int) capacity);
    block.inResponsePool = true;
    responseBudget -= capacity;
    return lend(block);
  }

  /// Memory for a response that is too large for the direct memory; null if it is not, or the
  /// [OverflowMemory] is exhausted.
  @SuppressWarnings("MustBeClosedChecker") // The block's release closes its arena.
  @Nullable Block takeOverflow(int bytes) {
    return overflow.isFor(bytes) && overflow.reserve(bytes)
        ? new Block(bytes, Arena.ofShared())
        : null;
  }

  private void releaseSpareResponses() {
    for (Block block : spareResponses) {
      responseBudget += block.capacity();
      block.netty.release();
    }
    spareResponses.clear();
  }

  /// Whether a connection may have [#WIDE_BYTES] although it needs less.
  boolean hasWide() {
    return wideLent < mostWide() && !isScarce();
  }

  private int mostWide() {
    return kept / KEPT_FOR_EACH_WIDE;
  }

  /// Memory for `bytes` bytes that wait for more, of less than [#STANDARD_BYTES].
  Block takeSmall(int bytes) {
    int room = Integer.highestOneBit(Math.max(bytes, SMALLEST_BYTES) - 1) << 1;
    return lend(new Block(Math.min(room, STANDARD_BYTES - 1)));
  }

  Block takeExactly(int bytes) {
    return bytes == STANDARD_BYTES ? take(bytes) : lend(new Block(bytes));
  }

  /// The buffer for a TLS read that is decrypted before the loop's next read. The caller releases
  /// it.
  ByteBuf ciphertextBuffer() {
    if (ciphertext == null) {
      ciphertext = DirectBuffers.make(UnpooledByteBufAllocator.DEFAULT, CIPHERTEXT_BYTES);
    }
    return ciphertext.clear().retain();
  }

  boolean isExhausted() {
    return bytesLent > shareBytes;
  }

  private Block lend(Block block) {
    count(block, 1);
    return block;
  }

  private void count(Block block, int lent) {
    bytesLent += (long) lent * block.capacity();
    standardLent += block.capacity() == STANDARD_BYTES ? lent : 0;
    wideLent += block.capacity() == WIDE_BYTES ? lent : 0;
  }

  SendWindow sendWindow() {
    return sendWindow;
  }

  /// Whether so much is lent that who waits for the rest of a request should hold no more than he
  /// needs.
  boolean isScarce() {
    return standardLent > kept || bytesLent > 4L * kept * STANDARD_BYTES;
  }

  /// Bytes that connections hold.
  long bytesLent() {
    return bytesLent;
  }

  void giveBack(Block block) {
    if (block.arena instanceof Arena arena) {
      overflow.release(block.capacity());
      arena.close();
      return;
    }
    count(block, -1);
    block.clear();
    if (block.inResponsePool) {
      spareResponses.addFirst(block);
    } else if (block.capacity() == STANDARD_BYTES && standardLent + spare.size() < kept) {
      spare.addLast(block);
    } else if (block.capacity() == WIDE_BYTES && wideLent + spareWide.size() < mostWide()) {
      spareWide.addLast(block);
    } else {
      block.netty.release();
    }
  }

  void close() {
    if (ciphertext != null) {
      ciphertext.release();
      ciphertext = null;
    }
    spare.forEach(block -> block.netty.release());
    spare.clear();
    spareWide.forEach(block -> block.netty.release());
    spareWide.clear();
    releaseSpareResponses();
  }

  /// Netty's buffer and one view of all its bytes. (A view, not `internalNioBuffer()`: that one is
  /// moved by Netty itself where it runs without Unsafe.)
  static final class Block {
    final ByteBuf netty;
    final ByteBuffer view;

    /// The index of the first byte that is used ([CacheLines]).
    final int start;

    private boolean inResponsePool;

    /// Owns the memory of an overflow block, which `-XX:MaxDirectMemorySize` does not count.
    private final @Nullable Arena arena;

    Block(int bytes) {
      this(bytes, null);
    }

    private Block(int bytes, @Nullable Arena arena) {
      int whole = bytes + CacheLines.SLACK_BYTES;
      this.arena = arena;
      // Each queued request takes a small block, so those come from Netty's pool.
      ByteBufAllocator allocator =
          bytes <= MAX_POOLED_BYTES ? ByteBufAllocator.DEFAULT : UnpooledByteBufAllocator.DEFAULT;
      netty =
          arena == null
              ? DirectBuffers.make(allocator, whole)
              : Unpooled.wrappedBuffer(arena.allocate(whole).asByteBuffer());
      view = netty.nioBuffer(0, whole);
      start = CacheLines.first(view);
      clear();
    }

    boolean isOverflow() {
      return arena != null;
    }

    int capacity() {
      return netty.capacity() - CacheLines.SLACK_BYTES;
    }

    void clear() {
      netty.setIndex(start, start);
    }
  }
}
