package io.millrace.log.epoch;

import io.millrace.log.format.CheckpointLines;
import io.millrace.log.format.LogFiles;
import io.millrace.log.format.MalformedFileException;
import io.millrace.runtime.Disk;
import io.millrace.runtime.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// `leader-epoch-checkpoint`: an entry is an epoch and the offset that it began at.
public final class EpochFile {

  private EpochFile() {}

  /// @throws MalformedFileException when the content cannot be used
  public static LeaderEpochs read(Disk disk, Path dir) throws IOException {
    Path file = dir.resolve(LogFiles.LEADER_EPOCHS);
    return parse(file, disk.read(file));
  }

  /// @throws MalformedFileException when the content cannot be used
  public static LeaderEpochs parse(byte[] content) throws IOException {
    return parse(Path.of(LogFiles.LEADER_EPOCHS), content);
  }

  private static LeaderEpochs parse(Path file, byte[] content) throws IOException {
    List<String[]> entries = CheckpointLines.read(file, content, 2);
    int[] epochs = new int[entries.size()];
    long[] starts = new long[entries.size()];
    for (int i = 0; i < epochs.length; i++) {
      long epoch = CheckpointLines.number(file, entries.get(i)[0]);
      starts[i] = CheckpointLines.number(file, entries.get(i)[1]);
      if (epoch < 0 || epoch > Integer.MAX_VALUE || starts[i] < 0) {
        throw new MalformedFileException(file, "epoch " + epoch + " at " + starts[i]);
      }
      epochs[i] = (int) epoch;
    }
    return LeaderEpochs.of(epochs, starts);
  }

  /// @param logEndOffset of the log that the epochs belong to
  public static byte[] content(LeaderEpochs epochs, long logEndOffset) {
    List<String> lines = new ArrayList<>(epochs.size());
    epochs.forEachBelow(logEndOffset, (epoch, start) -> lines.add(epoch + " " + start));
    return CheckpointLines.write(lines);
  }

  /// Writes the content under another name. The caller syncs the volume before [#publish].
  public static void stage(Disk disk, Path folder, byte[] content) throws IOException {
    DiskFile file = disk.open(staged(folder));
    try {
      file.write(ByteBuffer.wrap(content), 0);
      file.truncate(content.length);
    } finally {
      file.release();
    }
  }

  /// Durable with the next sync of the volume.
  public static void publish(Disk disk, Path folder, byte[] content) throws IOException {
    Path file = folder.resolve(LogFiles.LEADER_EPOCHS);
    try {
      disk.rename(staged(folder), file);
    } catch (NoSuchFileException _) {
      // A cleanup of *.tmp has removed it.
      disk.replace(file, content);
    }
  }

  private static Path staged(Path folder) {
    return folder.resolve(LogFiles.LEADER_EPOCHS + ".tmp");
  }
}
