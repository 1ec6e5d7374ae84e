package io.millrace.runtime.real;

import io.millrace.runtime.Connection;
import io.millrace.runtime.DirectMemoryFullException;
import io.millrace.runtime.DiskFile;
import io.millrace.runtime.real.DirectSends.Buffer;
import io.millrace.runtime.real.file.ColdReads;
import io.millrace.runtime.real.file.ReadAhead;
import io.millrace.runtime.real.tls.BoringSslHandler;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelOutboundBuffer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import javax.net.ssl.SSLException;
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
/// Direct memory is limited by the loop's [SendWindow], whatever is queued: large responses and
/// encrypted records are copied piece by piece as the peer takes them.
final class Output implements ChannelFutureListener {

  /// Handed to Netty in advance of the socket.
  private static final long AHEAD_BYTES = 1 << 20;

  /// The same in messages: each part of a file among them keeps a descriptor open.
  private static final int AHEAD_MESSAGES = 32;

  /// Files and large responses are copied to direct memory in pieces up to this size.
  private static final int COPY_BYTES = 128 * 1024;

  private static final long HEAP_AHEAD_BYTES = 2L * COPY_BYTES;

  private final Channel channel;
  private final ReadAhead pages;
  private final BacklogTurn backlog;
  private final DirectSends sends;
  private final boolean encrypts;
  private final SendWindow window;
  private final Runnable onWritable;
  private final Runnable resume = this::goOn;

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
  private boolean reportsEmpty;

  /// The peer has not taken what was flushed before.
  private boolean stuck;

  /// This connection's part of the window's budget.
  private long chargedBytes;

  /// Copies that were made within the window, and that Netty has not sent.
  private long copiedBytes;

  /// Those copies exceed the window, on a loan.
  private boolean hasLoan;

  /// Netty has got a part of a file since the last flush.
  private boolean hasUnflushedPart;

  private boolean closed;
  private @Nullable Throwable failure;

  private @Nullable Buffer tail;
  private @Nullable BoringSslHandler tls;

  /// Where a large answer is being encoded.
  private @Nullable ByteBuffer large;

  /// @param encrypts whether the channel encrypts, so that the kernel cannot send files by itself
  Output(
      Channel channel, NettyLoop loop, ColdReads coldReads, boolean encrypts, Runnable onWritable) {
    this.channel = channel;
    this.pages = new ReadAhead(coldReads);
    this.backlog = new BacklogTurn(loop.scheduler(), resume);
    this.sends = loop.sends();
    this.window = loop.memory().sendWindow();
    this.encrypts = encrypts;
    this.onWritable = onWritable;
  }

  /// Enables direct sends on an encrypted channel.
  void encryptWith(BoringSslHandler established) {
    tls = established;
  }

  BacklogTurn backlog() {
    return backlog;
  }

  long queuedBytes() {
    return queuedBytes;
  }

  /// Direct memory for what is queued, except the part that the window can reduce.
  long heldBytes() {
    return Math.max(
        0, queuedBytes - elsewhereBytes - Math.max(0, copiedBytes - SendWindow.MIN_BYTES));
  }

  private void chargeWindow() {
    long directBytes = closed ? 0 : queuedBytes - elsewhereBytes;
    window.add(directBytes - chargedBytes);
    chargedBytes = directBytes;
    if (hasLoan && (closed || copiedBytes == 0)) {
      hasLoan = false;
      window.repay();
    }
  }

  /// Why sending failed, if it did.
  @Nullable Throwable failure() {
    return failure;
  }

  ByteBuffer reserveOnHeap(int bytes) {
    ByteBuffer onHeap = ByteBuffer.allocate(bytes);
    large = onHeap;
    return onHeap;
  }

  ByteBuffer reserve(int bytes) {
    if (closed || bytes > Connection.HIGH_MARK) {
      return reserveOnHeap(bytes);
    }
    Buffer into = tail;
    if (into == null || into.bytes().writableBytes() < bytes) {
      into = nextTail(bytes);
      tail = into;
    }
    int start = into.bytes().writerIndex();
    return into.view().limit(start + bytes).position(start);
  }

  private Buffer nextTail(int bytes) {
    if (tail != null && !stuck && sends.grow(tail, bytes) instanceof Buffer grown) {
      return grown;
    }
    closeTail();
    return sends.buffer(channel.alloc(), bytes);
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
        && chargedBytes < window.bytes()
        && (recent || file.isResident(position, length))) {
      copy(file, position, length, recent);
      return;
    }
    closeTail();
    elsewhereBytes += length;
    queued(length);
    long at = position;
    int left = length;
    while (left > FilePart.MAX_BYTES) {
      file.retain();
      held.add(new FilePart(pages, file, at, FilePart.MAX_BYTES, recent));
      at += FilePart.MAX_BYTES;
      left -= FilePart.MAX_BYTES;
    }
    held.add(new FilePart(pages, file, at, left, recent));
    drain();
  }

  private void copy(DiskFile file, long position, int length, boolean recent) {
    try {
      ByteBuffer into = reserve(length);
      if ((recent ? file.readRecent(into, position) : file.read(into, position)) < length) {
        throw FilePart.truncated(file);
      }
      commit();
    } catch (IOException e) {
      fail(e);
    } finally {
      file.release();
    }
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
    reportsEmpty |= stuck;
  }

  /// Gives the tail to the socket where nothing is queued before it.
  ///
  /// @return whether all of it has left
  private boolean sendsDirectly() {
    Buffer only = tail;
    if (only == null || stuck || queuedBytes != only.bytes().readableBytes()) {
      return false;
    }
    if (!encrypts) {
      queuedBytes -= DirectSends.send(channel, only.bytes());
    } else if (tls != null) {
      sendEncrypted(tls, only.bytes());
    }
    if (queuedBytes > 0 || closed) {
      return false;
    }
    tail = null;
    sends.giveBack(only);
    onLess();
    return true;
  }

  private void sendEncrypted(BoringSslHandler established, ByteBuf plain) {
    try {
      ByteBuf unsent = sends.sendEncrypted(channel, established, plain);
      queuedBytes = plain.readableBytes();
      if (unsent != null) {
        queued(unsent.readableBytes());
        handed.add(unsent.readableBytes());
        handedBytes += unsent.readableBytes();
        established.writeEncrypted(unsent).addListener(this);
      }
    } catch (SSLException | DirectMemoryFullException e) {
      fail(e);
    }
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
    if (backlog.isWaiting() && !hasUnflushedPart) {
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
      if (message instanceof FilePart part) {
        part.release();
      } else if (message instanceof ByteBuf bytes) {
        bytes.release();
      }
    }
    held.clear();
    backlog.cancel();
    chargeWindow();
    large = null;
    handedBytes -= unwatchedBytes;
    unwatchedBytes = 0;
    queuedBytes = handedBytes;
  }

  private void queued(int bytes) {
    queuedBytes += bytes;
    chargeWindow();
    if (queuedBytes > Connection.HIGH_MARK) {
      aboveMark = true;
    }
  }

  /// Ends the buffer that is encoded into and queues it.
  private void closeTail() {
    if (tail == null) {
      return;
    }
    ByteBuf full = held.isEmpty() ? tail.bytes() : sends.trim(tail);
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

  /// Hands Netty what it may have. Does not flush.
  private void drain() {
    long windowBytes = window.bytes();
    try {
      if (windowBytes < COPY_BYTES && encrypts && handed.isEmpty()) {
        maybeBorrow(windowBytes);
      }
      boolean progress = true;
      while (progress && handedBytes < AHEAD_BYTES && handed.size() < AHEAD_MESSAGES) {
        int room = (int) Math.min(COPY_BYTES, windowBytes - copiedBytes);
        progress =
            switch (held.peek()) {
              case null -> false;
              case FilePart part -> handOverFile(part, room);
              case ByteBuffer onHeap -> handOverHeap(onHeap, room);
              default -> {
                ByteBuf bytes = (ByteBuf) held.remove();
                handOver(bytes, bytes.readableBytes());
                yield true;
              }
            };
      }
    } catch (IOException | DirectMemoryFullException e) {
      fail(e);
    }
  }

  /// Hands over as much of a file as the socket takes at once, if that exceeds the window.
  private void maybeBorrow(long windowBytes) throws IOException {
    if (!hasLoan && held.peek() instanceof FilePart part && part.remaining() > windowBytes) {
      int room = Math.min(COPY_BYTES, DirectSends.room(channel));
      if (room > windowBytes && window.hasLoanLeft() && handOverFile(part, room)) {
        hasLoan = true;
        window.borrow();
      }
    }
  }

  /// What the first part has waited for is there.
  private void goOn() {
    if (!closed) {
      drain();
      flushChannel();
    }
  }

  private boolean handOverHeap(ByteBuffer onHeap, int room) {
    if (room <= 0 || handedBytes >= HEAP_AHEAD_BYTES) {
      return false;
    }
    int length = Math.min(room, onHeap.remaining());
    ByteBuf copy = DirectBuffers.make(channel.alloc(), length);
    copy.writeBytes(onHeap.slice(onHeap.position(), length));
    if (!onHeap.position(onHeap.position() + length).hasRemaining()) {
      held.remove();
    }
    handOverCopy(copy);
    return true;
  }

  private void fail(Throwable why) {
    failure = why;
    close();
    channel.close();
  }

  private boolean handOverFile(FilePart part, int room) throws IOException {
    if (!part.ensureCached(channel.eventLoop(), resume)) {
      FilePart.prefetch(held, channel.eventLoop(), resume);
      return false;
    }
    boolean copies = encrypts || !part.supportsSendfile();
    int length = copies ? Math.min(room, part.remaining()) : part.remaining();
    if ((copies && room <= 0) || (!part.isRecent() && !backlog.tryTake(length))) {
      return false;
    }
    hasUnflushedPart = true;
    Object message = copies ? part.takeCopy(channel.alloc(), length) : part.takeRegion();
    if (part.remaining() == 0) {
      held.remove();
      part.release();
    }
    if (message instanceof ByteBuf copy) {
      handOverCopy(copy);
    } else {
      handOver(message, -length);
    }
    return true;
  }

  private void handOverCopy(ByteBuf copy) {
    elsewhereBytes -= copy.readableBytes();
    copiedBytes += copy.readableBytes();
    chargeWindow();
    handOver(copy, copy.readableBytes());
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
    copiedBytes = Math.min(copiedBytes, handedBytes);
    chargeWindow();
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
    chargeWindow();
    if (aboveMark ? queuedBytes < Connection.HIGH_MARK / 2 : reportsEmpty && queuedBytes == 0) {
      aboveMark = false;
      reportsEmpty = queuedBytes > 0;
      onWritable.run();
    }
  }
}
