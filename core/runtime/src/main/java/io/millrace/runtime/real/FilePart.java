package io.millrace.runtime.real;

import io.millrace.runtime.DiskFile;
import io.millrace.runtime.real.file.NioFile;
import io.millrace.runtime.real.file.ReadAhead;
import io.millrace.runtime.real.file.SliceRegion;
import io.millrace.runtime.real.stall.MonitoredFile;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.Executor;

/// A range of a file that waits in an [Output], with one reference to the file.
final class FilePart {

  /// Slices are probed and prefetched in parts of this size.
  static final int MAX_BYTES = 1 << 20;

  /// Parts of one connection that are read from the device at the same time.
  private static final int PARTS_AHEAD = 3;

  private final ReadAhead pages;
  private final DiskFile file;
  private final boolean recent;
  private long position;
  private int remaining;
  private boolean cached;
  private boolean prefetched;

  FilePart(ReadAhead pages, DiskFile file, long position, int length, boolean recent) {
    this.pages = pages;
    this.file = file;
    this.position = position;
    this.remaining = length;
    this.recent = recent;
    this.cached = recent;
  }

  int remaining() {
    return remaining;
  }

  boolean isRecent() {
    return recent;
  }

  boolean supportsSendfile() {
    return MonitoredFile.unwrap(file) instanceof NioFile;
  }

  /// Whether it can be read without waiting for the device. If not, `onCached` runs once it can.
  boolean ensureCached(Executor loop, Runnable onCached) {
    if (!cached && !prefetched) {
      cached = pages.isWarm(file, position, remaining);
      if (!cached) {
        prefetched = true;
        Runnable complete =
            () -> {
              cached = true;
              onCached.run();
            };
        pages.warm(file, position, remaining, () -> loop.execute(complete));
      }
    }
    return cached;
  }

  /// Takes all remaining bytes for `sendfile`. The region has its own reference.
  SliceRegion takeRegion() throws IOException {
    SliceRegion region = new SliceRegion(file, position, remaining);
    file.retain();
    advance(remaining);
    return region;
  }

  /// Takes the next bytes as a copy in direct memory.
  ByteBuf takeCopy(ByteBufAllocator allocator, int length) throws IOException {
    ByteBuf copy = DirectBuffers.make(allocator, length);
    long from = position;
    try {
      ByteBuffer into = copy.nioBuffer(0, length);
      if (MonitoredFile.readRaw(file, raw -> raw.read(into, from)) < length) {
        throw truncated(file);
      }
    } catch (IOException e) {
      MonitoredFile.afterCalls(file, copy::release);
      throw e;
    }
    advance(length);
    return copy.writerIndex(length);
  }

  private void advance(int length) {
    if (!recent) {
      pages.onSending(file, position, length, prefetched);
    }
    position += length;
    remaining -= length;
  }

  void release() {
    file.release();
  }

  static IOException truncated(DiskFile file) {
    return new IOException(file.path() + " ends within a slice that was to be sent");
  }

  /// Starts to read the first uncached parts among a connection's queued messages.
  static void prefetch(Iterable<Object> messages, Executor loop, Runnable resume) {
    int ahead = 0;
    for (Object message : messages) {
      if (message instanceof FilePart part
          && !part.ensureCached(loop, resume)
          && ++ahead == PARTS_AHEAD) {
        return;
      }
    }
  }
}
