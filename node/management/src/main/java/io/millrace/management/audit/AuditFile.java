package io.millrace.management.audit;

import io.millrace.runtime.Disk;
import io.millrace.runtime.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// A file of lines that begins anew when it is full: `audit.log`, and before it `audit.log.1`,
/// `audit.log.2` and so on. Belongs to one loop, which may block.
final class AuditFile {
  private final Disk disk;
  private final Path path;
  private final long mostBytes;
  private final int files;
  private @Nullable DiskFile open;
  private long size;
  private boolean directorySynced;

  /// @param mostBytes of each file
  /// @param files how many are kept, the current one included
  AuditFile(Disk disk, Path path, long mostBytes, int files) {
    this.disk = disk;
    this.path = path.toAbsolutePath();
    this.mostBytes = mostBytes;
    this.files = files;
  }

  /// Appends a line. After a failure the next call tries anew.
  void write(String line) throws IOException {
    byte[] bytes = (line + "\n").getBytes(StandardCharsets.UTF_8);
    try {
      DiskFile file = open();
      if (size > 0 && size + bytes.length > mostBytes) {
        file.sync();
        close();
        disk.rotate(path, files);
        file = open();
      }
      file.write(ByteBuffer.wrap(bytes), size);
      size += bytes.length;
    } catch (IOException e) {
      close();
      throw e;
    }
  }

  /// Makes the written lines and the names of the files durable.
  void sync() throws IOException {
    try {
      open().sync();
      if (!directorySynced && path.getParent() instanceof Path directory) {
        disk.syncDirectory(directory);
        directorySynced = true;
      }
    } catch (IOException e) {
      close();
      throw e;
    }
  }

  private DiskFile open() throws IOException {
    DiskFile file = open;
    if (file == null) {
      Path directory = path.getParent();
      if (directory != null) {
        createDurably(directory);
      }
      file = disk.open(path);
      open = file;
      directorySynced = false;
      size = file.size();
    }
    return file;
  }

  private void createDurably(Path directory) throws IOException {
    if (!disk.exists(directory) && directory.getParent() instanceof Path parent) {
      createDurably(parent);
      disk.createDirectories(directory);
      disk.syncDirectory(parent);
    }
  }

  void close() {
    DiskFile file = open;
    if (file != null) {
      open = null;
      file.release();
    }
  }
}
