package io.millrace.runtime;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Objects;

/// Durable copies of files. All methods block.
public final class FileCopies {
  private static final int BUFFER_BYTES = 1 << 16;

  /// A log deletes files with this suffix when it opens, also in Kafka.
  private static final String UNFINISHED = ".cleaned";

  private FileCopies() {}

  /// Replaces a file that has other names by a copy. Handles that are open keep the original.
  ///
  /// @return whether it was shared
  public static boolean unshare(Disk disk, Path file) throws IOException {
    if (!disk.isShared(file)) {
      return false;
    }
    replace(disk, file, 0, file);
    // Otherwise a power failure could bring the original back, without the later synced writes.
    disk.syncDirectory(Objects.requireNonNullElse(file.getParent(), Path.of("")));
    return true;
  }

  /// Replaces `target` atomically with the bytes of `source` from a position on. The caller syncs
  /// the directory.
  public static void replace(Disk disk, Path source, long position, Path target)
      throws IOException {
    Path copy = target.resolveSibling(target.getFileName() + UNFINISHED);
    DiskFile original = disk.openForRead(source);
    try {
      write(disk, original, position, copy);
      disk.rename(copy, target);
    } finally {
      original.release();
      disk.delete(copy);
    }
  }

  /// Overwrites `target` with the bytes of `source` from a position on, and syncs it.
  public static void write(Disk disk, DiskFile source, long position, Path target)
      throws IOException {
    DiskFile file = disk.open(target);
    try {
      ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
      long size = 0;
      while (source.read(buffer.clear(), position + size) > 0) {
        file.write(buffer.flip(), size);
        size += buffer.limit();
      }
      if (file.size() > size) {
        file.truncate(size);
      }
      file.sync();
    } finally {
      file.release();
    }
  }
}
