package io.millrace.directories;

import static io.millrace.log.format.OffsetCheckpoint.COMPACTED;
import static io.millrace.log.format.OffsetCheckpoint.HIGH_WATERMARKS;
import static io.millrace.log.format.OffsetCheckpoint.LOG_START_OFFSETS;
import static io.millrace.log.format.OffsetCheckpoint.RECOVERY_POINTS;
import static io.millrace.runtime.Invariant.check;

import io.millrace.log.PartitionLog;
import io.millrace.log.RemovalListener;
import io.millrace.log.format.OffsetCheckpoint;
import io.millrace.log.hosted.LogDirectory;
import io.millrace.log.hosted.LogOwner;
import io.millrace.runtime.Disk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;

/// Gathers the offsets of one directory's logs, under their guards, for its [CheckpointFiles].
///
/// Invariants, which hold whatever the files contained at the start:
/// - C1: A recovery point is stored only after all records below it are synced.
/// - C2: Before a log is truncated, its stored recovery point is lowered to the new end.
/// - C3: A new log has no stored offsets, even if an earlier log had the same name.
final class DirectoryCheckpoints {

  private final LogDirectories owner;
  private final LogDirectory directory;
  private final CheckpointFiles files;

  /// Held while log starts or compacted offsets are gathered and written, so that no older ones
  /// replace newer ones. Taken before any log's guard.
  private final Object startsRound = new Object();

  private volatile boolean recoveryPointsLost;

  DirectoryCheckpoints(Disk disk, LogDirectories owner, LogDirectory directory) {
    this.owner = owner;
    this.directory = directory;
    this.files = new CheckpointFiles(disk, directory.path());
  }

  void read() throws IOException {
    files.read();
    recoveryPointsLost = !files.exists(RECOVERY_POINTS);
  }

  /// -1 if the file was lost.
  long recoveryPoint(TopicPartition partition) {
    return files.offset(RECOVERY_POINTS, partition, recoveryPointsLost ? -1 : 0);
  }

  long logStart(TopicPartition partition) {
    return files.offset(LOG_START_OFFSETS, partition, 0);
  }

  long highWatermark(TopicPartition partition) {
    return files.offset(HIGH_WATERMARKS, partition, 0);
  }

  long compacted(TopicPartition partition) {
    return files.offset(COMPACTED, partition, 0);
  }

  /// Writes the recovery points if the directory has no such file. Blocks.
  void writeMissing() throws IOException {
    if (recoveryPointsLost) {
      write();
      recoveryPointsLost = false;
    }
  }

  /// Writes what has changed since the last time. Blocks.
  void write() throws IOException {
    int version = files.version();
    Map<TopicPartition, Long> points = ofMissingLogs(RECOVERY_POINTS);
    for (LogEntry entry : owner.entriesIn(directory)) {
      TopicPartition partition = entry.hosted.partition();
      // An owner that no longer lets anybody in leaves what was stored before.
      points.put(partition, Math.max(0, recoveryPoint(partition)));
      entry.guarded(log -> {
        long point = log.checkpointOffset();
        check(point <= log.recoveryPoint(), "C1: a checkpoint of records that are not synced");
        points.put(partition, point);
      });
    }
    files.replaceIfCurrent(version, RECOVERY_POINTS, points);
    writeLogStarts();
    writeHighWatermarks();
  }

  /// Writes the log starts if one has changed. Blocks.
  void writeLogStarts() throws IOException {
    synchronized (startsRound) {
      Map<TopicPartition, Long> starts = ofMissingLogs(LOG_START_OFFSETS);
      List<RemovalListener> listeners = new ArrayList<>();
      for (LogEntry entry : owner.entriesIn(directory)) {
        TopicPartition partition = entry.hosted.partition();
        long before = logStart(partition);
        if (before > 0) {
          starts.put(partition, before);
        }
        entry.guarded(log -> {
          log.removal().listener().beforeStartStored();
          listeners.add(log.removal().listener());
          long start = log.head().confirmedStart();
          if (start > 0) {
            starts.put(partition, start);
          } else {
            // A truncation can lower the start.
            starts.remove(partition);
          }
        });
      }
      for (RemovalListener listener : listeners) {
        listener.sync();
      }
      files.replace(LOG_START_OFFSETS, starts);
    }
  }

  /// A log that has left the directory leaves nothing behind that another of the same name could
  /// take for its own: that one may begin at 0, and nothing of it is compacted. Blocks.
  void forget(Predicate<TopicPartition> gone) throws IOException {
    synchronized (startsRound) {
      files.drop(List.of(LOG_START_OFFSETS, COMPACTED), gone);
    }
  }

  /// A log is about to begin in the directory. The files name partitions without their topic ids,
  /// so they must lose what they say of an earlier log of that name. All of the topic's partitions
  /// that are gone go at once: it may have thousands. Blocks.
  void clearFor(TopicPartition partition) throws IOException {
    files.invalidate();
    if (!files.hasOffsets(partition)) {
      return;
    }
    synchronized (startsRound) {
      Set<TopicPartition> here = new HashSet<>(owner.inventory().retained());
      here.remove(partition);
      owner.entriesIn(directory).forEach(entry -> here.add(entry.hosted.partition()));
      files.drop(
          OffsetCheckpoint.ALL,
          each -> each.topic().equals(partition.topic()) && !here.contains(each));
      check(
          here.contains(partition) || !files.hasOffsets(partition),
          "C3: a new log inherits the offsets of an earlier one");
    }
  }

  /// Writes the high watermarks if one has changed. Blocks.
  void writeHighWatermarks() throws IOException {
    int version = files.version();
    Map<TopicPartition, Long> watermarks = ofMissingLogs(HIGH_WATERMARKS);
    for (LogEntry entry : owner.entriesIn(directory)) {
      LogOwner guardian = entry.owner;
      TopicPartition partition = entry.hosted.partition();
      watermarks.put(
          partition, guardian == null ? highWatermark(partition) : guardian.highWatermark());
    }
    files.replaceIfCurrent(version, HIGH_WATERMARKS, watermarks);
  }

  /// Writes the stored high watermarks again. Blocks.
  void rewriteHighWatermarks() throws IOException {
    files.rewrite(HIGH_WATERMARKS);
  }

  /// Writes how far logs are compacted, if that has changed. Blocks.
  void writeCompacted() throws IOException {
    synchronized (startsRound) {
      int version = files.version();
      Map<TopicPartition, Long> compacted = ofMissingLogs(COMPACTED);
      for (LogEntry entry : owner.entriesIn(directory)) {
        entry.guarded(log -> {
          if (log.compactable().compactedBelow() > 0) {
            compacted.put(entry.hosted.partition(), log.compactable().compactedBelow());
          }
        });
      }
      files.replaceIfCurrent(version, COMPACTED, compacted);
    }
  }

  /// The entries of logs whose folder is missing. They are needed if the folder returns.
  private Map<TopicPartition, Long> ofMissingLogs(String name) {
    return files.select(name, owner.inventory().retained());
  }

  /// Lowers the stored offsets to those of the log. Called under its guard. Blocks.
  void lower(TopicPartition partition, PartitionLog log) throws IOException {
    synchronized (files) {
      files.lower(RECOVERY_POINTS, partition, log.checkpointOffset());
      files.lower(COMPACTED, partition, log.compactable().compactedBelow());
      files.lower(HIGH_WATERMARKS, partition, log.logEndOffset());
      check(
          recoveryPoint(partition) <= log.recoveryPoint(), "C2: a checkpoint of truncated records");
    }
  }
}
