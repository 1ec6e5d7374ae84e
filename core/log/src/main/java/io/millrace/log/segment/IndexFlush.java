package io.millrace.log.segment;

import io.millrace.log.writeback.DeferredWrite;
import io.millrace.runtime.Disk;
import io.millrace.runtime.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One index file's part in a full flush: writes the entries that were pending, and syncs the file.
/// Used by one thread, without the log's guard.
public final class IndexFlush {

  private final Disk disk;
  private final Path path;
  private final Runnable onSynced;
  private @Nullable DiskFile file;
  private @Nullable DeferredWrite entries;

  /// @param file if it is open; this takes over the reference
  IndexFlush(Disk disk, Path path, @Nullable DiskFile file, Runnable onSynced) {
    this.disk = disk;
    this.onSynced = onSynced;
    this.path = path;
    this.file = file;
  }

  DeferredWrite add(ByteBuffer pending, long position, Consumer<DeferredWrite.State> onEnd) {
    entries =
        new DeferredWrite(disk, path, () -> IndexFile.write(open(), pending, position), onEnd);
    return entries;
  }

  private DiskFile open() throws IOException {
    if (file == null) {
      file = disk.open(path);
    }
    return file;
  }

  /// @return false if the disk is full, or the log has changed the index meanwhile
  public boolean write() throws IOException {
    return entries == null || entries.run();
  }

  public void sync() throws IOException {
    if (file == null) {
      SegmentFiles.syncIfPresent(disk, path);
    } else {
      file.sync();
    }
  }

  /// Closes the file; [#sync] opens it again. A node may have more logs than descriptors.
  public void release() {
    if (file != null) {
      file.release();
      file = null;
    }
  }

  /// Under the guard.
  public void complete(boolean synced) {
    if (entries != null) {
      entries.complete();
    }
    if (synced) {
      onSynced.run();
    }
  }
}
