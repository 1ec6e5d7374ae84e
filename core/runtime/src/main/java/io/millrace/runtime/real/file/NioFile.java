package io.millrace.runtime.real.file;

import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.millrace.runtime.DiskFile;
import io.millrace.runtime.DiskFullException;
import io.millrace.runtime.Invariant;
import io.millrace.runtime.ShortageException;
import io.millrace.runtime.real.kernel.LibC;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// A file of the machine, behind a [FileChannel]. It has a [Descriptor] while it is in use, and as
/// long as [Descriptors] can spare one.
///
/// A direct buffer is written with `pwrite` through [RawFile]: the channel's write costs 0.3 µs a
/// small and 2.5 µs a bulk request more. What `pwrite` does not take, the channel writes, and
/// throws what there is to throw. Reads go the same way.
public final class NioFile implements DiskFile {

  /// What was appended through this handle counts as cached: up to so many bytes, for so long.
  private static final long RECENT_BYTES = 16L << 20;

  private static final long RECENT_NANOS = 10_000_000_000L;

  /// The clock is read once in so many bytes: it would take a hundredth of a small request.
  private static final int TIMED_BYTES = 4096;

  /// So much is handed to the device at a time. A disk of 500 MB/s needs 2 ms for it.
  private static final int PIECE_BYTES = 1 << 20;

  private static final int PAGE_BYTES = 4096;
  private static final int FEW_BYTES = 64 << 10;
  private static final int LONG_PASS_BYTES = 8 * PIECE_BYTES;
  private static final int MOST_PASSES = 4;

  private final Descriptors descriptors;
  private final boolean writable;
  private final @Nullable Object inode;
  private final AtomicInteger references = new AtomicInteger(1);
  private volatile Path path;

  /// The last one that it had, open or not.
  private volatile Descriptor descriptor;

  /// Guards [#pinned] and changes of the path and the descriptor. Never held over a sync.
  private final Object naming = new Object();

  private boolean pinned;

  /// Guarded by `this`: of two syncs at a time, the kernel would tell only one.
  private @Nullable IOException syncFailure;

  /// Guarded by `this`. Appends up to here have been handed to the device, as far as is known.
  private long writtenBack;

  /// The range that was appended last without a gap, and when. Published by [#recentEnd]; what a
  /// reader makes of it is a guess, so it may see an older one.
  private long recentStart;

  private long recentNanos;
  private volatile long recentEnd;

  NioFile(Path path, FileChannel channel, boolean writable, Descriptors descriptors)
      throws IOException {
    this.path = path;
    this.writable = writable;
    this.descriptors = descriptors;
    this.inode = RawFile.inode(path);
    this.descriptor = descriptors.add(channel, inode, writable);
    descriptors.register(this);
    descriptor.leave();
  }

  /// The descriptor, which stays open until the caller leaves it.
  Descriptor enter() throws IOException {
    Descriptor last = descriptor;
    return last.enter() ? last : reopen();
  }

  /// As [#enter], but null if that needs a disk call.
  @Nullable Descriptor enterIfOpen() {
    Descriptor last = descriptor;
    return last.enter() ? last : null;
  }

  private Descriptor reopen() throws IOException {
    synchronized (naming) {
      if (descriptor.enter()) {
        return descriptor;
      }
      try {
        if (references.get() == 0) {
          throw new ClosedChannelException();
        }
        if (!Objects.equals(inode, RawFile.inode(path))) {
          throw new IOException("another program has replaced the file");
        }
        var options = writable ? EnumSet.of(READ, WRITE) : EnumSet.of(READ);
        FileChannel channel = descriptors.openFiles().open(() -> FileChannel.open(path, options));
        descriptor = descriptors.add(channel, inode, writable);
        return descriptor;
      } catch (IOException e) {
        throw failed("cannot open", e);
      }
    }
  }

  /// Keeps the descriptor until the file is released or [#renamed], since its path will not lead to
  /// it any more.
  void pin() throws IOException {
    synchronized (naming) {
      if (pinned) {
        return;
      }
      try {
        enter();
        pinned = true;
      } catch (ShortageException e) {
        throw e;
      } catch (IOException e) {
        // It is released or gone already. Who still reads it is told so.
      }
    }
  }

  @Override
  public Path path() {
    return path;
  }

  @Override
  public void renamed(Path to) {
    synchronized (naming) {
      descriptors.forget(this);
      path = to;
      descriptors.register(this);
      if (pinned) {
        pinned = false;
        descriptor.leave();
      }
    }
  }

  @Override
  public long size() throws IOException {
    Descriptor open = enter();
    try {
      return open.channel().size();
    } catch (IOException e) {
      throw failed("cannot read the size of", e);
    } finally {
      open.leave();
    }
  }

  @Override
  public int read(ByteBuffer dst, long position) throws IOException {
    int done = 0;
    Descriptor open = enter();
    try {
      if (dst.isDirect() && !dst.isReadOnly()) {
        done = open.raw().read(dst, position);
      }
      while (dst.hasRemaining()) {
        int n = open.channel().read(dst, position + done);
        if (n <= 0) {
          break;
        }
        done += n;
      }
    } catch (IOException e) {
      throw failed("cannot read", e);
    } finally {
      open.leave();
    }
    return done;
  }

  /// Sends a range, or as much of it as the file has, without a copy in this process.
  void sendTo(FileChannel target, long position, int length) throws IOException {
    Descriptor open = enter();
    try {
      for (long done = 0, n = 1; done < length && n > 0; done += n) {
        n = open.channel().transferTo(position + done, length - done, target);
      }
    } finally {
      open.leave();
    }
  }

  @Override
  public void write(ByteBuffer src, long position) throws IOException {
    long at = position;
    Descriptor open = enter();
    try {
      if (src.isDirect()) {
        at += open.raw().write(path, src, position);
      }
      while (src.hasRemaining()) {
        at += open.channel().write(src, at);
      }
    } catch (IOException e) {
      throw writeFailed(e, src.remaining());
    } finally {
      open.leave();
    }
    if (position != recentEnd) {
      recentStart = position;
    }
    if (position % TIMED_BYTES == 0 || position / TIMED_BYTES != at / TIMED_BYTES) {
      recentNanos = System.nanoTime();
    }
    recentEnd = at;
  }

  @Override
  public void truncate(long size) throws IOException {
    Descriptor open = enter();
    try {
      FileChannel channel = open.channel();
      long now = channel.size();
      if (size < now) {
        channel.truncate(size);
      } else if (size > now) {
        channel.write(ByteBuffer.allocate(1), size - 1);
      }
    } catch (IOException e) {
      throw writeFailed(e, 1);
    } finally {
      open.leave();
    }
  }

  @Override
  public synchronized void sync() throws IOException {
    if (syncFailure != null) {
      throw failed("cannot sync", syncFailure);
    }
    Descriptor open = enter();
    try {
      writtenBack = recentEnd;
      force(open);
    } finally {
      open.leave();
    }
  }

  @Override
  public synchronized long writeBack() throws IOException {
    if (pendingBytes() < FEW_BYTES) {
      return 0;
    }
    Descriptor open = enter();
    try {
      long pass = handOver(open);
      long bytes = pass;
      // Much is appended during a long pass, and the sync would hand that over at once.
      for (int passes = 1; passes < MOST_PASSES && pass > LONG_PASS_BYTES; passes++) {
        pass = handOver(open);
        bytes += pass;
      }
      return bytes;
    } finally {
      open.leave();
    }
  }

  /// Appended, and not handed to the device since.
  private long pendingBytes() {
    long end = recentEnd;
    return end - pendingFrom(end);
  }

  private long pendingFrom(long end) {
    return writtenBack > end ? recentStart : Math.max(recentStart, writtenBack);
  }

  /// @return the bytes
  private long handOver(Descriptor open) throws IOException {
    long end = recentEnd;
    long start = pendingFrom(end);
    writtenBack = end;
    // The kernel locks a page while it submits it, and the next append needs the last one.
    handOver(open, start, end - end % PAGE_BYTES);
    return end - start;
  }

  private void handOver(Descriptor open, long start, long end) throws IOException {
    if (!open.raw().writeBack(path, start, end, PIECE_BYTES)) {
      // Linux tells of this error only the descriptors that are open now.
      force(open);
    }
  }

  @Override
  public void writeBack(long start, long end) throws IOException {
    // The last piece may still take appends. The next range begins in it.
    unlessReleased(open -> handOver(open, start, end - end % PIECE_BYTES));
  }

  @Override
  public void beginWriteBack(long start, long end) throws IOException {
    unlessReleased(open -> open.raw().beginWriteBack(start, end));
  }

  private interface Use {
    void of(Descriptor open) throws IOException;
  }

  private void unlessReleased(Use use) throws IOException {
    if (references.getAndUpdate(count -> count == 0 ? 0 : count + 1) == 0) {
      return;
    }
    try {
      Descriptor open = enter();
      try {
        use.of(open);
      } finally {
        open.leave();
      }
    } finally {
      release();
    }
  }

  private synchronized void force(Descriptor open) throws IOException {
    try {
      open.channel().force(false);
    } catch (IOException e) {
      syncFailure = e;
      throw failed("cannot sync", e);
    }
  }

  @Override
  public boolean isResident(long position, long length) {
    long end = recentEnd;
    if (position >= Math.max(recentStart, end - RECENT_BYTES)
        && position + length <= end
        && System.nanoTime() - recentNanos < RECENT_NANOS) {
      return true;
    }
    Descriptor open;
    try {
      open = enter();
    } catch (IOException e) {
      return false; // The read will say why.
    }
    try {
      return !LibC.supported() || open.raw().isResident(path, position, length);
    } finally {
      open.leave();
    }
  }

  @Override
  public void retain() {
    int before = references.getAndIncrement();
    Invariant.check(before > 0, "retained after the last release");
  }

  @Override
  public void release() {
    int left = references.decrementAndGet();
    Invariant.check(left >= 0, "released more often than retained");
    if (left == 0) {
      close();
    }
  }

  private void close() {
    synchronized (naming) {
      descriptors.forget(this);
      descriptors.close(descriptor);
    }
  }

  private IOException writeFailed(IOException cause, long bytes) {
    return NioDisk.isFull(path, cause, bytes)
        ? new DiskFullException(path, cause)
        : failed("cannot write", cause);
  }

  private IOException failed(String what, IOException cause) {
    return NioDisk.failed(what, path, cause);
  }
}
