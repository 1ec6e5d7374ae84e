package io.millrace.tiering.host;

import io.millrace.directories.LogDirectories;
import io.millrace.runtime.Disk;
import io.millrace.runtime.DiskFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Files that nobody needs after a restart: the cache, and segments that compaction writes. They
/// lie in the first log directory that is online. A monitor that blocks on the disk.
public final class Scratch {

  private static final Logger LOG = LoggerFactory.getLogger(Scratch.class);

  private final Disk disk;
  private final Supplier<Path> folder;
  private long files;

  public Scratch(Disk disk, Supplier<Path> folder) {
    this.disk = disk;
    this.folder = folder;
  }

  /// A new, empty file.
  public synchronized DiskFile create() throws IOException {
    Path in = folder.get();
    disk.createDirectories(in);
    Path path = in.resolve(files++ + ".tmp");
    disk.delete(path);
    return disk.open(path);
  }

  /// Deletes the file, and gives back the reference that [#create] gave.
  public void drop(DiskFile file) {
    remove(file.path(), () -> disk.delete(file.path()));
    file.release();
  }

  /// Deletes all files.
  public synchronized void clear() {
    Path all = folder.get();
    remove(all, () -> disk.deleteTree(all));
  }

  private static void remove(Path path, LogDirectories.DiskStep deletion) {
    try {
      deletion.run();
    } catch (IOException e) {
      LOG.warn("Cannot delete {}; the next start will: {}", path, e.getMessage());
    }
  }
}
