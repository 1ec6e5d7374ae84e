package io.millrace.runtime.real.stall;

import io.millrace.runtime.DiskFile;
import io.millrace.runtime.DiskMonitor;
import io.millrace.runtime.Invariant;
import io.millrace.runtime.cache.TailCache;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.ref.Reference;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// A file whose calls go through a [Device].
///
/// A loop reuses its buffers after it has abandoned a call, and the kernel may access them later.
/// So reads and small writes use the call's own buffer. A large write copies only its first page or
/// two: if the rest changes, the checksum in that part exposes it after a crash.
///
/// Long transfers are split into several calls, so that the time of a call says how fast the disk
/// is, and not how large a record.
public final class MonitoredFile implements DiskFile {
  static final int MAX_CALL_BYTES = 2 << 20;
  private static final int PAGE_BYTES = 4096;
  private static final long IDLE_NANOS = 10_000_000_000L;

  private final DiskFile file;
  private final Device device;
  private final Executor coldReaders;
  private final AtomicInteger references = new AtomicInteger(1);
  private @Nullable LoadedRanges loaded;

  /// Null until the first [#readRecent], so files without such readers cost nothing.
  private volatile @Nullable TailCache tail;

  /// A guess, so threads may see an older value.
  private long writtenNanos;

  MonitoredFile(DiskFile file, Device device, Executor coldReaders) {
    this.file = file;
    this.device = device;
    this.coldReaders = coldReaders;
    this.writtenNanos = device.coarseNanos() - IDLE_NANOS;
  }

  /// The underlying file. It stays open while the caller holds a reference to `file`.
  public static DiskFile unwrap(DiskFile file) {
    return file instanceof MonitoredFile monitored ? monitored.file : file;
  }

  /// A read that bypasses [DiskFile].
  @FunctionalInterface
  public interface RawRead<T> {
    T from(DiskFile unwrapped) throws IOException;
  }

  /// After a [io.millrace.runtime.DiskStalledException], its memory is in use until [#afterCalls].
  public static <T> T readRaw(DiskFile file, RawRead<T> read) throws IOException {
    return file instanceof MonitoredFile monitored
        ? monitored.device.call(CallKind.READ, file.path(), () -> read.from(monitored.file))
        : read.from(file);
  }

  /// Runs `cleanup` once no abandoned call on the file is running.
  public static void afterCalls(DiskFile file, Runnable cleanup) {
    if (!(file instanceof MonitoredFile monitored && monitored.device.defer(cleanup::run))) {
      cleanup.run();
    }
  }

  @Override
  public int read(ByteBuffer dst, long position) throws IOException {
    LoopThread loop = LoopThread.current();
    if (loop == null) {
      return readOnWorker(dst, position);
    }
    if (loop.requiresCachedReads && dst.hasRemaining()) {
      requireCached(position, dst.remaining());
    }
    int done = 0;
    for (boolean more = true; more && dst.hasRemaining(); ) {
      ByteBuffer part = loop.nextCall().buffer(Math.min(dst.remaining(), LoopCall.BUFFER_BYTES));
      device.callOnLoop(
          loop, CallKind.READ, loop.nextCall().transfer(file, part, null, position + done));
      more = !part.hasRemaining();
      done += part.position();
      dst.put(part.flip());
    }
    return done;
  }

  private int readOnWorker(ByteBuffer dst, long position) throws IOException {
    int done = 0;
    for (boolean more = true; more && dst.hasRemaining(); ) {
      ByteBuffer piece = nextPiece(dst);
      long at = position + done;
      done += device.call(CallKind.READ, path(), () -> file.read(piece, at));
      dst.position(dst.position() + piece.position());
      more = !piece.hasRemaining();
    }
    return done;
  }

  private static ByteBuffer nextPiece(ByteBuffer bytes) {
    return bytes.slice(bytes.position(), Math.min(bytes.remaining(), MAX_CALL_BYTES));
  }

  @Override
  public int readRecent(ByteBuffer dst, long position) throws IOException {
    TailCache cache = tail;
    int length = dst.remaining();
    if (cache == null) {
      createTail();
    } else if (cache.read(dst, position, device.coarseNanos())) {
      return length;
    }
    return read(dst, position);
  }

  private synchronized void createTail() {
    if (tail == null) {
      tail = new TailCache();
    }
  }

  private void requireCached(long position, int length) throws IOException {
    if (!isResident(position, length) && !loaded().contains(position, length)) {
      throw new DiskMonitor.NotCachedException(
          then -> loaded().load(this, position, length, coldReaders, then));
    }
  }

  private synchronized LoadedRanges loaded() {
    if (loaded == null) {
      loaded = new LoadedRanges();
    }
    return loaded;
  }

  @Override
  public void write(ByteBuffer src, long position) throws IOException {
    long at = position;
    while (src.remaining() > MAX_CALL_BYTES) {
      writePiece(nextPiece(src), at);
      src.position(src.position() + MAX_CALL_BYTES);
      at += MAX_CALL_BYTES;
    }
    writePiece(src, at);
  }

  private void writePiece(ByteBuffer src, long position) throws IOException {
    writtenNanos = device.coarseNanos();
    TailCache cache = tail;
    if (cache != null) {
      cache.invalidate(position);
    }
    LoopThread loop = LoopThread.current();
    if (loop == null) {
      device.run(CallKind.WRITE, path(), () -> file.write(src, position));
      return;
    }
    int start = src.position();
    int length = src.remaining();
    int copied =
        length <= LoopCall.BUFFER_BYTES ? length : 2 * PAGE_BYTES - (int) (position % PAGE_BYTES);
    LoopCall call = loop.nextCall();
    ByteBuffer head = call.buffer(copied).put(0, src, start, copied);
    ByteBuffer rest = copied == length ? null : unscoped(src.position(start + copied));
    device.callOnLoop(loop, CallKind.WRITE, call.transfer(file, head, rest, position));
    src.position(src.limit());
    Reference.reachabilityFence(src);
    if (cache != null) {
      cache.add(loop.ring(), src, start, length, position, writtenNanos);
    }
  }

  /// A view that does not keep the buffer's arena from closing. Only the kernel reads it.
  @SuppressWarnings("restricted")
  private static ByteBuffer unscoped(ByteBuffer bytes) {
    return bytes.isDirect()
        ? MemorySegment.ofAddress(MemorySegment.ofBuffer(bytes).address())
            .reinterpret(bytes.remaining())
            .asByteBuffer()
        : bytes.slice();
  }

  @Override
  public Path path() {
    return file.path();
  }

  @Override
  public void renamed(Path to) {
    file.renamed(to);
  }

  @Override
  public long size() throws IOException {
    return device.call(CallKind.ENTRY, path(), file::size);
  }

  @Override
  public void truncate(long size) throws IOException {
    if (tail instanceof TailCache cache) {
      cache.invalidate(size);
    }
    device.runOrDefer(CallKind.REMOVAL, path(), () -> file.truncate(size));
  }

  @Override
  public void sync() throws IOException {
    device.run(CallKind.SYNC, path(), file::sync);
  }

  @Override
  public long writeBack() throws IOException {
    return device.call(CallKind.BULK, path(), file::writeBack);
  }

  @Override
  public void writeBack(long start, long end) throws IOException {
    device.run(CallKind.BULK, path(), () -> file.writeBack(start, end));
  }

  @Override
  public void beginWriteBack(long start, long end) throws IOException {
    device.run(CallKind.BULK, path(), () -> file.beginWriteBack(start, end));
  }

  @Override
  public boolean isResident(long position, long length) {
    try {
      return device.call(CallKind.BULK, path(), () -> file.isResident(position, length));
    } catch (IOException _) {
      return false;
    }
  }

  @Override
  public boolean isIdle() {
    return device.coarseNanos() - writtenNanos >= IDLE_NANOS;
  }

  @Override
  public void retain() {
    Invariant.check(references.getAndIncrement() > 0, "retained after the last release");
  }

  @Override
  public void release() {
    int left = references.decrementAndGet();
    Invariant.check(left >= 0, "released more often than retained");
    if (left == 0 && !device.defer(file::release)) {
      try {
        device.runOrDefer(CallKind.BULK, path(), file::release);
      } catch (IOException e) {
        throw Invariant.broken("a release has failed", e);
      }
    }
  }
}
