package io.millrace.runtime.real;

import io.millrace.runtime.Connection;
import io.millrace.runtime.DirectMemoryFullException;
import io.millrace.runtime.DiskFile;
import io.millrace.runtime.real.DirectSends.Buffer;
import io.millrace.runtime.real.file.ColdReads;
import io.millrace.runtime.real.file.NioFile;
import io.millrace.runtime.real.file.ReadAhead;
import io.millrace.runtime.real.file.SliceRegion;
import io.millrace.runtime.real.stall.MonitoredFile;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelOutboundBuffer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/// What one connection has to send. Touched by its loop only.
///
/// Three stages, in order: `tail`, the buffer that answers are encoded into; `held`, bytes and file
/// parts that wait; and what was handed to Netty, at most about [#AHEAD_BYTES]. Nearly always bytes
/// go from the first stage straight to the socket ([DirectSends]).
///
/// Netty counts a file region as no bytes at all, so the count here is our own: up when bytes are
/// committed, down when Netty reports a message as sent.
///
/// Direct memory is held for a megabyte or so, whatever is queued: a larger answer is encoded on
/// the heap and copied part by part as the peer takes it, and while something is on its way, small
/// answers gather in the tail.
final class Output implements ChannelFutureListener {

  /// Handed to Netty in advance of the socket.
  private static final long AHEAD_BYTES = 1 << 20;

  /// The same in messages: each part of a file among them keeps a descriptor open.
  private static final int AHEAD_MESSAGES = 32;

  /// File slices are probed, read and sent in parts of this size.
  private static final int PART_BYTES = 1 << 20;

  /// The same where they are encrypted, and so copied to direct memory.
  private static final int ENCRYPTED_PART_BYTES = 128 * 1024;

  /// What any connection may encrypt at a time.
  private static final int LEAST_ENCRYPTED_AHEAD_BYTES = 2 * ENCRYPTED_PART_BYTES;

  /// What some may: a socket that gets so much at a time takes a seventh less CPU.
  static final int MOST_ENCRYPTED_AHEAD_BYTES = 8 * ENCRYPTED_PART_BYTES;

  /// Answers larger than [Connection#HIGH_MARK] are copied to direct memory in parts of this size,
  /// a few ahead of the socket.
  private static final int COPY_BYTES = 64 * 1024;

  private static final long COPIED_AHEAD_BYTES = 4L * COPY_BYTES;

  /// Parts of one connection that are read from the device at the same time.
  private static final int PARTS_AHEAD = 3;

  private static final int MAX_GROWN_BYTES = 64 * 1024;

  private final Channel channel;
  private final ReadAhead pages;
  private final BulkTurns turns;
  private final DirectSends sends;
  private final boolean encrypts;
  private final @Nullable LoopMemory encryptedMemory;
  private final int partBytes;
  private long aheadBytes;
  private final Runnable onWritable;
  private final Runnable takeTurn = this::takeTurn;

  private final ArrayDeque<Object> held = new ArrayDeque<>();

  /// The bytes of each message that Netty has; those of files with a minus.
  private final ArrayDeque<Integer> handed = new ArrayDeque<>();

  private long handedBytes;

  /// Those of small answers that nobody watches: they leave with the next flush, as a rule, and a
  /// listener for each would cost more than they do.
  private int unwatchedBytes;

  private long queuedBytes;

  /// What of it is not in direct memory: in files, or on the heap.
  private long elsewhereBytes;

  private boolean aboveMark;

  /// The peer has not taken what was flushed before.
  private boolean stuck;

  private boolean awaitsTurn;

  /// Netty has got a part of a file since the last flush.
  private boolean hasUnflushedPart;

  private boolean closed;
  private @Nullable Throwable failure;

  private @Nullable Buffer tail;

  /// Where a large answer is being encoded.
  private @Nullable ByteBuffer large;

  /// @param encryptedMemory the loop's, where the channel encrypts, so that the kernel cannot send
  ///   files by itself; else null
  Output(
      Channel channel,
      ColdReads coldReads,
      BulkTurns turns,
      DirectSends sends,
      @Nullable LoopMemory encryptedMemory,
      Runnable onWritable) {
    this.channel = channel;
    this.pages = new ReadAhead(coldReads);
    this.turns = turns;
    this.sends = sends;
    this.encryptedMemory = encryptedMemory;
    this.encrypts = encryptedMemory != null;
    this.partBytes = encrypts ? ENCRYPTED_PART_BYTES : PART_BYTES;
    this.aheadBytes = encrypts ? LEAST_ENCRYPTED_AHEAD_BYTES : AHEAD_BYTES;
    this.onWritable = onWritable;
  }

  long queuedBytes() {
    return queuedBytes;
  }

  /// Direct memory for what is queued.
  long heldBytes() {
    return queuedBytes - elsewhereBytes;
  }

  /// Why sending failed, if it did.
  @Nullable Throwable failure() {
    return failure;
  }

  ByteBuffer reserve(int bytes) {
    if (closed) {
      return ByteBuffer.allocate(bytes); // Nobody will see it.
    }
    if (bytes > Connection.HIGH_MARK) {
      ByteBuffer onHeap = ByteBuffer.allocate(bytes);
      large = onHeap;
      return onHeap;
    }
    Buffer into = tail;
    if (into == null || into.bytes().writableBytes() < bytes) {
      into = nextTail(bytes);
      tail = into;
    }
    int start = into.bytes().writerIndex();
    return into.view().limit(start + bytes).position(start);
  }

  /// A response with many small slices grows its buffer, so that it takes one send or encryption.
  private Buffer nextTail(int bytes) {
    Buffer full = tail;
    if (full == null || stuck || full.bytes().readableBytes() + bytes > MAX_GROWN_BYTES) {
      closeTail();
      return sends.buffer(channel.alloc(), bytes);
    }
    int capacity = Math.min(2 * (full.bytes().readableBytes() + bytes), MAX_GROWN_BYTES);
    Buffer grown = sends.buffer(channel.alloc(), capacity);
    grown.bytes().writeBytes(full.bytes());
    sends.giveBack(full);
    return grown;
  }

  void commit() {
    if (closed) {
      return;
    }
    ByteBuffer onHeap = large;
    if (onHeap != null) {
      large = null;
      closeTail();
      held.add(onHeap.flip());
      elsewhereBytes += onHeap.remaining();
      queued(onHeap.remaining());
      drain();
      return;
    }
    Buffer into = tail;
    if (into == null) {
      throw new IllegalStateException("commit without reserve");
    }
    queued(into.view().position() - into.bytes().writerIndex());
    into.bytes().writerIndex(into.view().position());
  }

  void write(DiskFile file, long position, int length, boolean recent) {
    if (closed) {
      file.release();
      return;
    }
    if (length <= Connection.COPIED_BYTES
        && heldBytes() < AHEAD_BYTES
        && (recent || file.isResident(position, length))) {
      copy(file, position, length, recent);
      return;
    }
    closeTail();
    elsewhereBytes += length;
    queued(length);
    long at = position;
    int left = length;
    while (left > partBytes) {
      file.retain();
      held.add(new Part(file, at, partBytes, recent));
      at += partBytes;
      left -= partBytes;
    }
    held.add(new Part(file, at, left, recent));
    drain();
  }

  private void copy(DiskFile file, long position, int length, boolean recent) {
    try {
      ByteBuffer into = reserve(length);
      if ((recent ? file.readRecent(into, position) : file.read(into, position)) < length) {
        throw endsWithin(file);
      }
      commit();
    } catch (IOException e) {
      fail(e);
    } finally {
      file.release();
    }
  }

  private static IOException endsWithin(DiskFile file) {
    return new IOException(file.path() + " ends within a slice that was to be sent");
  }

  void flush() {
    if (sendsDirectly()) {
      return;
    }
    if (!stuck) {
      closeTail();
    } // Else it would only wait behind the others, in a buffer of its own.
    flushHanded();
    stuck = !handed.isEmpty() || !held.isEmpty();
  }

  /// Gives the tail to the socket where nothing is queued before it.
  ///
  /// @return whether all of it has left
  private boolean sendsDirectly() {
    Buffer only = tail;
    if (only == null || encrypts || stuck || queuedBytes != only.bytes().readableBytes()) {
      return false;
    }
    queuedBytes -= DirectSends.send(channel, only.bytes());
    if (only.bytes().isReadable()) {
      return false;
    }
    tail = null;
    sends.giveBack(only);
    onLess();
    return true;
  }

  /// Sends what Netty has. Where the socket does not take all of it, an empty message behind it
  /// tells when it has.
  private void flushHanded() {
    if (!flushChannel() || unwatchedBytes == 0) {
      return;
    }
    ChannelOutboundBuffer left = channel.unsafe().outboundBuffer();
    if (left == null || left.isEmpty()) {
      onUnwatchedSent();
      // These bytes had no listener that would send the messages behind them.
      if (!held.isEmpty()) {
        goOn();
      }
      onLess();
    } else if (handed.isEmpty()) {
      handOver(Unpooled.EMPTY_BUFFER, 0);
      channel.flush();
    }
  }

  /// The bytes before a part that waits for its turn leave with that part. Alone they would wake
  /// the peer for nothing.
  ///
  /// @return whether it has flushed
  private boolean flushChannel() {
    if (awaitsTurn && !hasUnflushedPart) {
      return false;
    }
    hasUnflushedPart = false;
    channel.flush();
    return true;
  }

  private void onUnwatchedSent() {
    handedBytes -= unwatchedBytes;
    queuedBytes -= unwatchedBytes;
    unwatchedBytes = 0;
  }

  /// Drops all that Netty has not got; Netty drops the rest itself.
  void close() {
    closed = true;
    if (tail != null) {
      tail.bytes().release();
      tail = null;
    }
    for (Object message : held) {
      if (message instanceof Part part) {
        part.file.release();
      } else if (message instanceof ByteBuf bytes) {
        bytes.release();
      }
    }
    held.clear();
    if (encryptedMemory != null) {
      endAhead(encryptedMemory);
    }
    large = null;
    handedBytes -= unwatchedBytes;
    unwatchedBytes = 0;
    queuedBytes = handedBytes;
  }

  private void queued(int bytes) {
    queuedBytes += bytes;
    if (queuedBytes > Connection.HIGH_MARK) {
      aboveMark = true;
    }
  }

  /// Ends the buffer that is encoded into and queues it.
  private void closeTail() {
    if (tail == null) {
      return;
    }
    ByteBuf full = tail.bytes();
    tail = null;
    if (!full.isReadable() || closed) {
      full.release();
    } else if (!held.isEmpty()) {
      held.add(full);
    } else if (handed.isEmpty() && !encrypts) {
      handedBytes += full.readableBytes();
      unwatchedBytes += full.readableBytes();
      channel.write(full, channel.voidPromise());
    } else {
      handOver(full, full.readableBytes());
    }
  }

  /// Much is to be encrypted: the socket gets it in as large portions as the loop can spare.
  private void beginAhead(LoopMemory memory) {
    if (aheadBytes == LEAST_ENCRYPTED_AHEAD_BYTES
        && elsewhereBytes > LEAST_ENCRYPTED_AHEAD_BYTES
        && memory.maySendAhead()) {
      aheadBytes = MOST_ENCRYPTED_AHEAD_BYTES;
    }
  }

  private void endAhead(LoopMemory memory) {
    if (aheadBytes == MOST_ENCRYPTED_AHEAD_BYTES) {
      aheadBytes = LEAST_ENCRYPTED_AHEAD_BYTES;
      memory.endsAhead();
    }
  }

  /// Hands Netty what it may have. Does not flush.
  private void drain() {
    if (encryptedMemory != null) {
      beginAhead(encryptedMemory);
    }
    while (handedBytes < aheadBytes && handed.size() < AHEAD_MESSAGES) {
      Object head = held.peek();
      if (head == null) {
        return;
      }
      if (head instanceof Part part) {
        if (!part.maySend()) {
          warmNextParts();
          return;
        }
        if (!part.recent && !hasTurn(part.length)) {
          return;
        }
        held.remove();
        handOver(part);
      } else if (head instanceof ByteBuffer onHeap) {
        if (handedBytes >= COPIED_AHEAD_BYTES || !copyPart(onHeap)) {
          return;
        }
        if (!onHeap.hasRemaining()) {
          held.remove();
        }
      } else {
        held.remove();
        ByteBuf bytes = (ByteBuf) head;
        handOver(bytes, bytes.readableBytes());
      }
    }
  }

  private boolean hasTurn(int bytes) {
    if (!awaitsTurn && !turns.take(bytes)) {
      awaitsTurn = true;
      turns.await(takeTurn);
    }
    return !awaitsTurn;
  }

  private void takeTurn() {
    awaitsTurn = false;
    goOn();
  }

  /// What the first part has waited for is there.
  private void goOn() {
    if (!closed) {
      drain();
      flushChannel();
    }
  }

  private boolean copyPart(ByteBuffer onHeap) {
    int length = Math.min(COPY_BYTES, onHeap.remaining());
    ByteBuf copy;
    try {
      copy = DirectBuffers.make(channel.alloc(), length);
    } catch (DirectMemoryFullException e) {
      fail(e);
      return false;
    }
    copy.writeBytes(onHeap.slice(onHeap.position(), length));
    onHeap.position(onHeap.position() + length);
    elsewhereBytes -= length;
    handOver(copy, length);
    return true;
  }

  private void fail(Throwable why) {
    failure = why;
    channel.close();
  }

  /// While the first part is read from the device, the next ones may be too.
  private void warmNextParts() {
    int ahead = 0;
    for (Object message : held) {
      if (message instanceof Part part && !part.maySend() && ++ahead == PARTS_AHEAD) {
        return;
      }
    }
  }

  private void handOver(Part part) {
    hasUnflushedPart = true;
    if (!part.recent) {
      pages.onSending(part.file, part.position, part.length, part.warming);
    }
    DiskFile file = part.file;
    if (MonitoredFile.unwrap(file) instanceof NioFile && !encrypts) {
      try {
        handOver(new SliceRegion(file, part.position, part.length), -part.length);
      } catch (IOException e) {
        file.release();
        fail(e);
      }
      return;
    }
    ByteBuf copy;
    try {
      copy = DirectBuffers.make(channel.alloc(), part.length);
    } catch (DirectMemoryFullException e) {
      part.file.release();
      fail(e);
      return;
    }
    try {
      ByteBuffer into = copy.nioBuffer(0, part.length);
      int n = MonitoredFile.readRaw(file, raw -> raw.read(into, part.position));
      if (n < part.length) {
        throw endsWithin(part.file);
      }
      elsewhereBytes -= n;
      handOver(copy.writerIndex(n), n);
    } catch (IOException e) {
      MonitoredFile.afterCalls(file, copy::release);
      fail(e);
    } finally {
      part.file.release();
    }
  }

  /// @param bytes those of a file with a minus
  private void handOver(Object message, int bytes) {
    handed.add(bytes);
    handedBytes += Math.abs(bytes);
    channel.write(message).addListener(this);
  }

  /// Netty has sent a message, or dropped it. They come in the order they were handed over.
  @Override
  public void operationComplete(ChannelFuture future) {
    onUnwatchedSent();
    int counted = handed.remove();
    int bytes = Math.abs(counted);
    if (counted < 0) {
      elsewhereBytes -= bytes;
    }
    handedBytes -= bytes;
    queuedBytes -= bytes;
    if (!future.isSuccess()) {
      if (failure == null && !closed) {
        failure = future.cause();
      }
      return;
    }
    if (!held.isEmpty()) {
      if (!encrypts || handed.isEmpty()) {
        drain();
        flushChannel();
      }
    } else if (stuck && handed.isEmpty()) {
      closeTail();
      flushHanded();
      stuck = !handed.isEmpty();
    }
    onLess();
  }

  private void onLess() {
    if (encryptedMemory != null && queuedBytes == 0) {
      endAhead(encryptedMemory);
    }
    if (aboveMark && queuedBytes < Connection.HIGH_MARK / 2) {
      aboveMark = false;
      onWritable.run();
    }
  }

  /// A part of a slice that waits, with one reference to its file.
  private final class Part {
    private final DiskFile file;
    private final long position;
    private final int length;
    private final boolean recent;
    private boolean warm;
    private boolean warming;

    Part(DiskFile file, long position, int length, boolean recent) {
      this.file = file;
      this.position = position;
      this.length = length;
      this.recent = recent;
      this.warm = recent;
    }

    /// Whether it can be sent without waiting for the device; if not, sees to it that it can.
    boolean maySend() {
      if (!warm && !warming) {
        if (pages.isWarm(file, position, length)) {
          warm = true;
        } else {
          warming = true;
          pages.warm(file, position, length, () -> channel.eventLoop().execute(this::warmed));
        }
      }
      return warm;
    }

    private void warmed() {
      warm = true;
      goOn();
    }
  }
}
