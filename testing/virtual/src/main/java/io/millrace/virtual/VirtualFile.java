package io.millrace.virtual;

import io.millrace.runtime.DiskFile;
import io.millrace.runtime.Invariant;
import io.millrace.runtime.cache.TailCache;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.NonWritableChannelException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// A handle to a file of a [VirtualDisk]. Dies with the incarnation that opened it.
final class VirtualFile implements DiskFile {

  enum Access {
    READ,
    /// A write to a file with several names is a bug: it changes another log or the trash.
    WRITE,
    WRITE_SHARED
  }

  private final DiskIo disk;
  private final FileContent content;
  private final Access access;
  private final int mount;
  private Path path;
  private int references = 1;
  private boolean syncFailed;

  /// Null until the first reader at the file's end, as in a real file.
  private @Nullable TailCache tail;

  VirtualFile(DiskIo disk, FileContent content, Path path, Access access, int mount) {
    this.disk = disk;
    this.content = content;
    this.path = path;
    this.access = access;
    this.mount = mount;
  }

  FileContent content() {
    return content;
  }

  int references() {
    return references;
  }

  int mount() {
    return mount;
  }

  @Override
  public Path path() {
    return path;
  }

  @Override
  public void renamed(Path to) {
    path = to;
  }

  private void open() throws IOException {
    if (references <= 0) {
      throw new ClosedChannelException();
    }
  }

  @Override
  public long size() throws IOException {
    open();
    disk.onMount(mount);
    return content.size();
  }

  @Override
  public int read(ByteBuffer dst, long position) throws IOException {
    open();
    return disk.read(this, dst, position);
  }

  @Override
  public int readRecent(ByteBuffer dst, long position) throws IOException {
    int length = dst.remaining();
    return readCached(dst, position) ? length : read(dst, position);
  }

  /// Null unless the whole range is cached.
  byte @Nullable [] cached(long position, int length) {
    byte[] bytes = new byte[length];
    return readCached(ByteBuffer.wrap(bytes), position) ? bytes : null;
  }

  private boolean readCached(ByteBuffer dst, long position) {
    if (tail == null) {
      tail = new TailCache();
    }
    return references > 0 && tail.read(dst, position, disk.nanos());
  }

  @Override
  public void write(ByteBuffer src, long position) throws IOException {
    writable();
    int start = src.position();
    int length = src.remaining();
    if (tail != null) {
      tail.invalidate(position);
    }
    disk.write(this, src, position);
    if (tail != null) {
      tail.add(disk.writeRing(), src, start, length, position, disk.nanos());
    }
  }

  @Override
  public void truncate(long size) throws IOException {
    writable();
    if (tail != null) {
      tail.invalidate(size);
    }
    disk.truncate(this, size);
  }

  private void writable() throws IOException {
    open();
    if (access == Access.READ) {
      throw new NonWritableChannelException();
    }
    disk.onMount(mount);
    Invariant.check(
        access == Access.WRITE_SHARED || content.names <= 1, "%s is written while shared", path);
  }

  @Override
  public void sync() throws IOException {
    open();
    if (syncFailed) {
      throw new IOException(path + ": an earlier sync has failed");
    }
    try {
      disk.sync(this);
    } catch (IOException e) {
      syncFailed = true;
      throw e;
    }
  }

  @Override
  public void writeBack(long start, long end) throws IOException {
    if (references > 0) {
      disk.writeBack(this, end - start);
    }
  }

  @Override
  public boolean isResident(long position, long length) {
    return references > 0 && position + length <= content.size();
  }

  @Override
  public void retain() {
    Invariant.check(references > 0, "retained after the last release");
    references++;
  }

  @Override
  public void release() {
    Invariant.check(references > 0, "released more often than retained");
    references--;
    if (references == 0) {
      disk.closed(this);
    }
  }
}
