package io.millrace.metadata.raft;

import io.millrace.metadata.identity.QuorumGeneration;
import io.millrace.runtime.Disk;
import io.millrace.runtime.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Keeps a copy of a metadata log that a recovered quorum replaces. It may have changes that the
/// recovery lacked. The copy is a subfolder of the log, where Kafka ignores it.
public final class SupersededLog {
  private static final int BUFFER_BYTES = 1 << 20;

  private SupersededLog() {}

  /// Copies the segments and snapshots of earlier generations, durably. Blocks.
  ///
  /// @param newStart an offset of the new generation
  /// @return the original files
  public static List<Path> save(Disk disk, Path folder, long newStart) throws IOException {
    long generation = QuorumGeneration.of(newStart);
    Path target = folder.resolve("before-recovery-" + generation);
    disk.createDirectories(target);
    List<Path> saved = new ArrayList<>();
    for (String name : disk.list(folder)) {
      if (name.matches("\\d{20}(\\.log|-\\d+\\.checkpoint)")
          && QuorumGeneration.of(Long.parseLong(name.substring(0, 20))) < generation) {
        copy(disk, folder.resolve(name), target.resolve(name));
        saved.add(folder.resolve(name));
      }
    }
    disk.syncDirectory(target);
    disk.syncDirectory(folder);
    return saved;
  }

  private static void copy(Disk disk, Path from, Path to) throws IOException {
    DiskFile source = disk.openForRead(from);
    try {
      DiskFile target = disk.open(to);
      try {
        ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
        for (long position = 0;
            source.read(buffer.clear(), position) > 0;
            position += buffer.limit()) {
          target.write(buffer.flip(), position);
        }
        target.sync();
      } finally {
        target.release();
      }
    } finally {
      source.release();
    }
  }
}
