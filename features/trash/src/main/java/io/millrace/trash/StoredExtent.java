package io.millrace.trash;

import io.millrace.log.LogOpenState;
import io.millrace.log.epoch.EpochFile;
import io.millrace.log.epoch.LeaderEpochs;
import io.millrace.log.format.BatchHeader;
import io.millrace.log.format.BatchScanner;
import io.millrace.log.format.LogFiles;
import io.millrace.log.producer.ProducerSnapshot;
import io.millrace.log.producer.SnapshotFiles;
import io.millrace.runtime.Disk;
import io.millrace.runtime.DiskFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.common.record.internal.RecordBatch;

/// The offsets of a deleted topic's log that was not opened. No file changes (T10): a restore
/// recovers its own links to them.
///
/// As in that recovery, the log ends at the first torn batch or missing segment above the recovery
/// point. A restore must reach any valid batch beyond it, or get consent for the loss.
final class StoredExtent {
  private final Disk disk;
  private final Path folder;
  private final Set<Long> openTransactions = new HashSet<>();
  private LeaderEpochs epochs = new LeaderEpochs();
  private long start;
  private long recoveryPoint;
  private long end;

  /// After the last valid batch, which may follow a hole.
  private long validEnd;

  private boolean hasHole;

  private StoredExtent(Disk disk, Path folder) {
    this.disk = disk;
    this.folder = folder;
  }

  /// Reads the batches above the recovery point. Blocks.
  static StoredExtent read(Disk disk, Path folder, LogOpenState stored) throws IOException {
    var extent = new StoredExtent(disk, folder);
    extent.read(stored);
    return extent;
  }

  LogExtent extent() {
    SortedMap<Integer, Long> starts = new TreeMap<>();
    epochs.forEach(starts::put);
    long committed = validEnd > end ? validEnd : start;
    return new LogExtent(start, committed, end, Math.min(end, recoveryPoint), starts);
  }

  boolean hasOpenTransactions() {
    return !openTransactions.isEmpty();
  }

  private void read(LogOpenState stored) throws IOException {
    List<String> names = disk.list(folder);
    NavigableSet<Long> bases = offsets(names, LogFiles.LOG);
    // An interrupted compaction may have replaced the first segments.
    long first =
        Stream.concat(bases.stream(), offsets(names, LogFiles.LOG + LogFiles.SWAP).stream())
            .min(Long::compare)
            .orElse(0L);
    boolean tiered = SnapshotFiles.showsRemoteRecords(disk, folder, 0);
    start = Math.max(stored.logStartOffset(), tiered ? 0 : first);
    // Compaction and local retention act only on durable segments, whatever was checkpointed.
    recoveryPoint =
        LongStream.of(
                first,
                stored.recoveryPoint(),
                stored.compactedBelow(),
                tiered ? offsets(names, LogFiles.SPARE_SNAPSHOT).last() : 0)
            .reduce(0, Math::max);
    long from = readEpochs() ? readProducers(names, bases) : first;
    end = first;
    for (long base : bases.tailSet(Objects.requireNonNullElse(bases.floor(from), first))) {
      hasHole |= base > recoveryPoint && base > end;
      end = hasHole ? end : Math.max(end, base);
      scan(base, from);
    }
    end = Math.max(end, start);
    epochs.truncateFromEnd(end);
  }

  /// @return false if only the batches have them
  private boolean readEpochs() {
    try {
      epochs = EpochFile.read(disk, folder);
      // The file may still name the epochs of truncated records.
      epochs.truncateFromEnd(recoveryPoint);
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  /// Loads the last intact snapshot below the recovery point.
  ///
  /// @return the offset from which the batches must be read
  private long readProducers(List<String> names, NavigableSet<Long> bases) {
    for (long offset : offsets(names, LogFiles.SNAPSHOT).headSet(recoveryPoint, true).reversed()) {
      try {
        openTransactions.addAll(
            ProducerSnapshot.openTransactions(SnapshotFiles.read(disk, folder, offset)).keySet());
        return offset;
      } catch (IOException _) {
        // An earlier one may be intact.
      }
    }
    return Objects.requireNonNullElse(bases.floor(recoveryPoint), 0L);
  }

  private void scan(long baseOffset, long from) throws IOException {
    DiskFile file = disk.openForRead(LogFiles.file(folder, baseOffset, LogFiles.LOG));
    try {
      long size = file.size();
      var batches = BatchScanner.verifying(file, 0, size);
      StrayEnd.seekToIndexed(batches, disk, folder, baseOffset, from, size);
      while (batches.position() < size) {
        if (!batches.next()) {
          hasHole |= batches.position() < size && end >= recoveryPoint;
          batches.seek(batches.position() + 1);
        } else if (hasHole) {
          validEnd = Math.max(validEnd, batches.lastOffset() + 1);
        } else {
          add(batches, from);
        }
      }
    } finally {
      file.release();
    }
  }

  private void add(BatchScanner batch, long from) {
    end = Math.max(end, batch.lastOffset() + 1);
    if (batch.leaderEpoch() > epochs.latestEpoch()) {
      epochs.assign(batch.leaderEpoch(), batch.baseOffset());
    }
    if (batch.baseOffset() >= from
        && batch.magic() == RecordBatch.MAGIC_VALUE_V2
        && BatchHeader.isTransactional(batch.header(), batch.at())) {
      long producer = BatchHeader.producerId(batch.header(), batch.at());
      if (BatchHeader.isControl(batch.header(), batch.at())) {
        openTransactions.remove(producer);
      } else {
        openTransactions.add(producer);
      }
    }
  }

  private static NavigableSet<Long> offsets(List<String> names, String suffix) {
    NavigableSet<Long> offsets = new TreeSet<>();
    names.stream()
        .filter(name -> LogFiles.is(name, suffix))
        .forEach(name -> offsets.add(LogFiles.offsetOf(name)));
    return offsets;
  }
}
