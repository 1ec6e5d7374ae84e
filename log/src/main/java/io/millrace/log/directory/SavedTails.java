package io.millrace.log.directory;

import io.millrace.log.ScrubView;
import io.millrace.log.format.LogFiles;
import io.millrace.log.format.MalformedFileException;
import io.millrace.log.format.OffsetCheckpoint;
import io.millrace.log.hosted.OwnedLog;
import io.millrace.log.segment.SegmentFiles;
import io.millrace.runtime.Disk;
import io.millrace.runtime.World;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Copies of committed records that a follower had to truncate. Each is a `-stray` folder, which
/// Kafka accepts too, and stays until an operator removes it. Thread-safe.
public final class SavedTails {

  private static final Logger LOG = LoggerFactory.getLogger(SavedTails.class);

  /// An [OffsetCheckpoint] with the truncation offset. It is written last.
  private static final String MARKER = "truncation-offset-checkpoint";

  /// @param offset the first one that was truncated
  public record Tail(TopicPartition partition, long offset, Path folder) {}

  private final World world;
  private final List<Tail> tails = new ArrayList<>();

  SavedTails(World world) {
    this.world = world;
  }

  /// Examines a `-stray` folder at startup. Blocks.
  void load(Path folder) throws IOException {
    try {
      OffsetCheckpoint.read(world.disk(), folder.resolve(MARKER))
          .forEach((partition, offset) -> add(new Tail(partition, offset, folder)));
    } catch (MalformedFileException e) {
      LOG.warn("{} holds truncated records of an unknown partition", folder, e);
    }
  }

  private synchronized void add(Tail tail) {
    tails.add(tail);
  }

  /// Those whose folders still exist.
  public synchronized List<Tail> list() {
    return tails.stream().filter(tail -> world.disk().exists(tail.folder())).toList();
  }

  /// Durably copies the batches from `offset` on, and a few before. Blocks.
  public void save(OwnedLog source, long offset) throws IOException {
    Disk disk = world.disk();
    TopicPartition partition = source.hosted().partition();
    Path directory = source.hosted().directory().path();
    Path folder =
        directory.resolve(
            DirectoryLoad.markedName(
                partition, world.entropy().uuid(), FolderRemoval.STRAY_SUFFIX));
    try {
      disk.createDirectories(folder);
      for (long next = offset; next >= 0; ) {
        next = copySegment(source, next, folder);
      }
      OffsetCheckpoint.write(disk, folder.resolve(MARKER), Map.of(partition, offset));
      disk.syncDirectory(directory);
    } catch (IOException e) {
      disk.deleteTree(folder);
      throw e;
    }
    add(new Tail(partition, offset, folder));
    LOG.error(
        "{}: the leader lacks committed records from offset {} on. They are saved in {}",
        partition,
        offset,
        folder);
  }

  /// @return the offset after the segment, or -1 if the log ends before `offset`
  private long copySegment(OwnedLog source, long offset, Path folder) throws IOException {
    ScrubView[] view = new ScrubView[1];
    int[] position = new int[1];
    source.guarded(log -> {
      position[0] = log.indexedBefore(Math.max(offset, log.firstSegmentOffset()));
      view[0] = log.repairs().scrubView(offset);
    });
    ScrubView segment = view[0];
    if (segment == null) {
      return -1;
    }
    try {
      SegmentFiles.copy(
          world.disk(),
          segment.file(),
          position[0],
          LogFiles.file(folder, segment.baseOffset(), LogFiles.LOG));
      return segment.limitOffset();
    } finally {
      segment.file().release();
    }
  }
}
