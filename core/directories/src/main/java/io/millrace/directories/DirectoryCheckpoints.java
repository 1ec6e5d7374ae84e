package io.millrace.directories;

import io.millrace.log.PartitionLog;
import io.millrace.log.format.MalformedFileException;
import io.millrace.log.format.OffsetCheckpoint;
import io.millrace.log.hosted.LogDirectory;
import io.millrace.log.hosted.LogOwner;
import io.millrace.runtime.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The four checkpoint files of each directory: read once at load, replaced as a whole when their
/// content has changed. A file that cannot be read counts as lost: recovery then walks whole logs,
/// which is slow and safe.
///
/// One monitor per directory; blocks for the disk while it writes. Logs are asked, under their
/// guards, outside of it.
final class DirectoryCheckpoints {

  private static final Logger LOG =
      LoggerFactory.getLogger("io.millrace.log.directory.DirectoryCheckpoints");

  private final Disk disk;
  private final LogDirectories owner;
  private final Map<LogDirectory, Stored> stored = new ConcurrentHashMap<>();

  /// What the files of one directory say.
  private static final class Stored {
    /// Held while log starts or compacted offsets are gathered and written, so that no older ones
    /// are written over newer; taken before any log's guard.
    final Object startsRound = new Object();

    final Map<String, Map<TopicPartition, Long>> files = new LinkedHashMap<>();

    /// Whether the recovery points could not be read: what was flushed is unknown.
    boolean recoveryPointsLost;

    /// Counts what was lowered, so that nothing older and higher is written over it.
    int lowered;

    Map<TopicPartition, Long> file(String name) {
      return files.getOrDefault(name, Map.of());
    }

    /// Changes only what differs. Each young collection would have to copy a new map of all
    /// partitions, while clients wait.
    void onWritten(String name, Map<TopicPartition, Long> offsets) {
      Map<TopicPartition, Long> known = files.computeIfAbsent(name, _ -> new LinkedHashMap<>());
      offsets.forEach((partition, offset) -> {
        if (!offset.equals(known.get(partition))) {
          known.put(partition, offset);
        }
      });
      if (known.size() > offsets.size()) {
        known.keySet().retainAll(offsets.keySet());
      }
    }

    boolean hasOffsets(TopicPartition partition) {
      for (Map<TopicPartition, Long> file : files.values()) {
        if (file.getOrDefault(partition, 0L) > 0) {
          return true;
        }
      }
      return false;
    }
  }

  DirectoryCheckpoints(Disk disk, LogDirectories owner) {
    this.disk = disk;
    this.owner = owner;
  }

  void read(LogDirectory directory) throws IOException {
    Stored found = new Stored();
    for (String name : OffsetCheckpoint.ALL) {
      Map<TopicPartition, Long> content = read(directory, name);
      if (content != null) {
        found.files.put(name, content);
      } else if (name.equals(OffsetCheckpoint.RECOVERY_POINTS)) {
        found.recoveryPointsLost = true;
      }
    }
    stored.put(directory, found);
  }

  /// Null when there is no such file, or none that can be read.
  private @Nullable Map<TopicPartition, Long> read(LogDirectory directory, String name)
      throws IOException {
    Path file = directory.path().resolve(name);
    if (!disk.exists(file)) {
      return null;
    }
    try {
      return OffsetCheckpoint.read(disk, file);
    } catch (MalformedFileException e) {
      LOG.warn("{} cannot be used and will be rewritten", file, e);
      return null;
    }
  }

  /// -1 when nobody knows.
  long recoveryPointAtLoad(LogDirectory directory, TopicPartition partition) {
    synchronized (of(directory)) {
      Stored at = of(directory);
      return at.file(OffsetCheckpoint.RECOVERY_POINTS)
          .getOrDefault(partition, at.recoveryPointsLost ? -1L : 0L);
    }
  }

  long logStartAtLoad(LogDirectory directory, TopicPartition partition) {
    synchronized (of(directory)) {
      return of(directory).file(OffsetCheckpoint.LOG_START_OFFSETS).getOrDefault(partition, 0L);
    }
  }

  long highWatermarkAtLoad(LogDirectory directory, TopicPartition partition) {
    synchronized (of(directory)) {
      return of(directory).file(OffsetCheckpoint.HIGH_WATERMARKS).getOrDefault(partition, 0L);
    }
  }

  long compactedAtLoad(LogDirectory directory, TopicPartition partition) {
    synchronized (of(directory)) {
      return of(directory).file(OffsetCheckpoint.COMPACTED).getOrDefault(partition, 0L);
    }
  }

  private Stored of(LogDirectory directory) {
    return stored.computeIfAbsent(directory, d -> new Stored());
  }

  /// Writes the recovery points if the directory has no such file. Blocks.
  void writeMissing(LogDirectory directory) throws IOException {
    boolean missing;
    synchronized (of(directory)) {
      missing = of(directory).recoveryPointsLost;
    }
    if (missing) {
      write(directory);
      synchronized (of(directory)) {
        of(directory).recoveryPointsLost = false;
      }
    }
  }

  private int lowered(LogDirectory directory) {
    synchronized (of(directory)) {
      return of(directory).lowered;
    }
  }

  /// Writes what has changed since the last time. Blocks.
  void write(LogDirectory directory) throws IOException {
    int loweredBefore = lowered(directory);
    Map<TopicPartition, Long> points = ofMissingLogs(directory, OffsetCheckpoint.RECOVERY_POINTS);
    for (LogEntry entry : owner.entriesIn(directory)) {
      TopicPartition partition = entry.hosted.partition();
      // An owner that no longer lets anybody in leaves what was stored before.
      points.put(partition, Math.max(0, recoveryPointAtLoad(directory, partition)));
      entry.guarded(log -> points.put(partition, log.checkpointOffset()));
    }
    synchronized (of(directory)) {
      // A point lowered meanwhile stands in the file; the next round writes the others.
      if (of(directory).lowered == loweredBefore) {
        replace(directory, OffsetCheckpoint.RECOVERY_POINTS, points);
      }
    }
    writeLogStarts(directory);
    writeHighWatermarks(directory);
  }

  /// Writes the log starts if one has changed. Blocks.
  void writeLogStarts(LogDirectory directory) throws IOException {
    synchronized (of(directory).startsRound) {
      Map<TopicPartition, Long> starts =
          ofMissingLogs(directory, OffsetCheckpoint.LOG_START_OFFSETS);
      for (LogEntry entry : owner.entriesIn(directory)) {
        TopicPartition partition = entry.hosted.partition();
        long before = logStartAtLoad(directory, partition);
        if (before > 0) {
          starts.put(partition, before);
        }
        entry.guarded(log -> {
          log.removal().listener().beforeStartStored();
          long start = log.head().confirmedStart();
          if (start > 0) {
            starts.put(partition, start);
          } else {
            // A truncation can lower the start.
            starts.remove(partition);
          }
        });
      }
      synchronized (of(directory)) {
        replace(directory, OffsetCheckpoint.LOG_START_OFFSETS, starts);
      }
    }
  }

  /// A log that has left the directory leaves nothing behind that another of the same name could
  /// take for its own: that one may begin at 0, and nothing of it is compacted. Blocks.
  void forget(LogDirectory directory, TopicPartition partition) throws IOException {
    synchronized (of(directory).startsRound) {
      drop(
          directory,
          List.of(OffsetCheckpoint.LOG_START_OFFSETS, OffsetCheckpoint.COMPACTED),
          partition::equals);
    }
  }

  /// Saves [#forget] a write for each compacted partition of a deleted topic. Blocks.
  void forgetCompaction(LogDirectory directory, String topic) throws IOException {
    synchronized (of(directory).startsRound) {
      drop(directory, List.of(OffsetCheckpoint.COMPACTED), each -> each.topic().equals(topic));
    }
  }

  /// A log is about to begin in the directory. The files name partitions without their topic ids,
  /// so they must lose what they say of an earlier log of that name. All of the topic's partitions
  /// that are gone go at once: it may have thousands. Blocks.
  void clearFor(LogDirectory directory, TopicPartition partition) throws IOException {
    synchronized (of(directory)) {
      Stored at = of(directory);
      at.lowered++;
      if (!at.hasOffsets(partition)) {
        return;
      }
    }
    synchronized (of(directory).startsRound) {
      Set<TopicPartition> here = new HashSet<>(owner.inventory().retained());
      here.remove(partition);
      owner.entriesIn(directory).forEach(entry -> here.add(entry.hosted.partition()));
      drop(
          directory,
          OffsetCheckpoint.ALL,
          each -> each.topic().equals(partition.topic()) && !here.contains(each));
    }
  }

  private void drop(LogDirectory directory, List<String> files, Predicate<TopicPartition> gone)
      throws IOException {
    synchronized (of(directory)) {
      of(directory).lowered++;
      for (String name : files) {
        Map<TopicPartition, Long> left = copy(directory, name);
        if (left.keySet().removeIf(gone)) {
          replace(directory, name, left);
        }
      }
    }
  }

  /// The entries of logs whose folder is missing. They are needed if the folder returns.
  private Map<TopicPartition, Long> ofMissingLogs(LogDirectory directory, String name) {
    Map<TopicPartition, Long> kept = new LinkedHashMap<>();
    for (TopicPartition partition : owner.inventory().retained()) {
      synchronized (of(directory)) {
        kept.computeIfAbsent(partition, of(directory).file(name)::get);
      }
    }
    return kept;
  }

  private Map<TopicPartition, Long> copy(LogDirectory directory, String name) {
    return new LinkedHashMap<>(of(directory).file(name));
  }

  /// Writes the high watermarks if one has changed. Blocks.
  void writeHighWatermarks(LogDirectory directory) throws IOException {
    int loweredBefore = lowered(directory);
    Map<TopicPartition, Long> watermarks =
        ofMissingLogs(directory, OffsetCheckpoint.HIGH_WATERMARKS);
    for (LogEntry entry : owner.entriesIn(directory)) {
      LogOwner guardian = entry.owner;
      TopicPartition partition = entry.hosted.partition();
      watermarks.put(
          partition,
          guardian == null ? highWatermarkAtLoad(directory, partition) : guardian.highWatermark());
    }
    synchronized (of(directory)) {
      if (of(directory).lowered == loweredBefore) {
        replace(directory, OffsetCheckpoint.HIGH_WATERMARKS, watermarks);
      }
    }
  }

  /// Writes how far logs are compacted, if that has changed. Blocks.
  void writeCompacted(LogDirectory directory) throws IOException {
    synchronized (of(directory).startsRound) {
      gatherAndWriteCompacted(directory);
    }
  }

  private void gatherAndWriteCompacted(LogDirectory directory) throws IOException {
    int loweredBefore = lowered(directory);
    Map<TopicPartition, Long> compacted = ofMissingLogs(directory, OffsetCheckpoint.COMPACTED);
    for (LogEntry entry : owner.entriesIn(directory)) {
      entry.guarded(log -> {
        if (log.compactable().compactedBelow() > 0) {
          compacted.put(entry.hosted.partition(), log.compactable().compactedBelow());
        }
      });
    }
    synchronized (of(directory)) {
      // One lowered meanwhile stands in the file; the next round writes the others.
      if (of(directory).lowered == loweredBefore) {
        replace(directory, OffsetCheckpoint.COMPACTED, compacted);
      }
    }
  }

  private void replace(LogDirectory directory, String name, Map<TopicPartition, Long> offsets)
      throws IOException {
    Stored at = of(directory);
    if (!at.files.containsKey(name) || !offsets.equals(at.file(name))) {
      OffsetCheckpoint.write(disk, directory.path().resolve(name), offsets);
      at.onWritten(name, offsets);
    }
  }

  /// A log was cut below what its files promise: they must not do so any longer. Called under the
  /// log's guard. Blocks.
  void lower(PartitionLog log) throws IOException {
    TopicPartition partition = DirectoryLoad.partitionOf(String.valueOf(log.dir().getFileName()));
    for (LogDirectory directory : owner.directories()) {
      if (partition != null && directory.path().equals(log.dir().getParent())) {
        synchronized (of(directory)) {
          of(directory).lowered++;
          lower(directory, OffsetCheckpoint.RECOVERY_POINTS, partition, log.checkpointOffset());
          lower(
              directory, OffsetCheckpoint.COMPACTED, partition, log.compactable().compactedBelow());
          lower(directory, OffsetCheckpoint.HIGH_WATERMARKS, partition, log.logEndOffset());
        }
        return;
      }
    }
  }

  private void lower(LogDirectory directory, String name, TopicPartition partition, long offset)
      throws IOException {
    if (of(directory).file(name).getOrDefault(partition, 0L) > offset) {
      Map<TopicPartition, Long> offsets = copy(directory, name);
      offsets.put(partition, offset);
      replace(directory, name, offsets);
    }
  }
}
