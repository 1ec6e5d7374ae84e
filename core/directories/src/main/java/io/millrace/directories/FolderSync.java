package io.millrace.directories;

import io.millrace.log.format.LogFiles;
import io.millrace.runtime.Disk;
import io.millrace.runtime.Volume;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Makes whole folders of one log directory durable, with few syncs in series. For folders that no
/// open log flushes. Used once, by one thread. Methods block.
public final class FolderSync {
  private final Disk disk;
  private final List<Path> paths = new ArrayList<>();
  private final List<Path> directories = new ArrayList<>();
  private int folders;

  public FolderSync(Disk disk) {
    this.disk = disk;
  }

  /// Adds a folder and its files.
  ///
  /// @return the size of its segments
  public long add(Path folder) throws IOException {
    long bytes = 0;
    for (String name : disk.list(folder)) {
      Path path = folder.resolve(name);
      try {
        long size = disk.isDirectory(path) ? 0 : disk.size(path);
        if (size > 0) {
          paths.add(path);
          bytes += LogFiles.is(name, LogFiles.LOG) ? size : 0;
        }
      } catch (NoSuchFileException _) {
        // Its delayed deletion was due.
      }
    }
    addEntries(folder);
    folders++;
    return bytes;
  }

  /// Adds the entries of a directory, without their contents.
  public void addEntries(Path directory) {
    paths.add(directory);
    directories.add(directory);
  }

  public void run() throws IOException {
    if (folders > 1
        && disk.volumeToSync(directories.getFirst(), paths.size()) instanceof Volume volume
        && directories.stream().allMatch(volume::holds)
        && volume.sync()) {
      return;
    }
    disk.syncAll(paths);
  }
}
