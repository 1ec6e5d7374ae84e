package io.millrace.log.inspect;

import io.millrace.log.format.CheckpointLines;
import io.millrace.log.format.LogFiles;
import io.millrace.log.format.MalformedFileException;
import io.millrace.log.format.PartitionMetadata;
import io.millrace.log.format.SegmentManifest;
import io.millrace.log.journal.Claim;
import io.millrace.log.journal.JournalReplay;
import io.millrace.log.producer.ProducerTable;
import io.millrace.log.segment.SegmentFiles;
import io.millrace.log.shutdown.LastStop;
import io.millrace.runtime.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/// Looks at one partition's folder.
final class PartitionInspection {

  private final Disk disk;
  private final Path folder;
  private final TopicPartition partition;
  private final long recoveryPoint;
  private final long storedStart;
  private final LastStop lastStop;
  private final JournalReplay.Result journal;
  private final List<Finding> findings = new ArrayList<>();

  private final List<Long> bases = new ArrayList<>();
  private long endOffset;
  private long sizeBytes;
  private long walkedBytes;
  private boolean tornTail;
  private boolean padded;

  /// @param recoveryPoint -1 when it is not known
  /// @param storedStart of `log-start-offset-checkpoint`
  /// @param lastStop how the directory's last user stopped
  PartitionInspection(
      Disk disk,
      Path folder,
      TopicPartition partition,
      long recoveryPoint,
      long storedStart,
      LastStop lastStop,
      JournalReplay.Result journal) {
    this.journal = journal;
    this.disk = disk;
    this.folder = folder;
    this.partition = partition;
    this.recoveryPoint = recoveryPoint;
    this.storedStart = storedStart;
    this.lastStop = lastStop;
  }

  PartitionReport run() throws IOException {
    Set<String> names = new LinkedHashSet<>(disk.list(folder));
    sortFiles(names);
    bases.sort(null);
    if (names.contains(SegmentManifest.NAME)) {
      checkManifest();
    }
    walkSegments();
    long start = Math.max(storedStart, bases.isEmpty() ? 0 : bases.getFirst());
    Uuid topicId = topicId();
    checkEpochs();
    checkSnapshots(names);
    return new PartitionReport(
        partition,
        folder,
        topicId,
        start,
        Math.max(endOffset, start),
        recoveryPoint,
        sizeBytes,
        bases.size(),
        walkedBytes,
        lastStop == LastStop.KILLED && !tornTail && !padded,
        findings);
  }

  private void sortFiles(Set<String> names) {
    if (names.stream().anyMatch(Claim::isFile)) {
      checkClaim();
    }
    for (String name : names) {
      if (Claim.isFile(name) || LogFiles.isNote(name)) {
        continue;
      }
      String suffix = LogFiles.suffixOf(name);
      Path file = folder.resolve(name);
      switch (suffix) {
        case LogFiles.LOG -> bases.add(LogFiles.offsetOf(name));
        case LogFiles.OFFSET_INDEX, LogFiles.TIME_INDEX, LogFiles.TRANSACTION_INDEX -> {
          if (!names.contains(LogFiles.name(LogFiles.offsetOf(name), LogFiles.LOG))) {
            findings.add(Finding.mended(file, "has no segment and is removed"));
          }
        }
        default -> {
          if (suffix.endsWith(LogFiles.DELETED) || suffix.endsWith(LogFiles.CLEANED)) {
            findings.add(Finding.note(file, "is a leftover and is removed"));
          } else if (suffix.endsWith(LogFiles.SWAP)) {
            findings.add(
                Finding.mended(
                    file, "belongs to an interrupted compaction, which the next start completes"));
          }
        }
      }
    }
  }

  private void checkManifest() throws IOException {
    for (SegmentManifest.Entry entry : SegmentManifest.read(disk, folder)) {
      Path file = LogFiles.file(folder, entry.baseOffset(), LogFiles.LOG);
      if (entry.isBinding(lastStop == LastStop.UNKNOWN, recoveryPoint)
          && entry.endOffset() > storedStart
          && SegmentFiles.size(disk, file) < entry.size()) {
        findings.add(
            Finding.damage(
                file,
                "is missing or shorter than its "
                    + entry.size()
                    + " bytes. Restore it, or start the node to repair it from another replica"));
      }
    }
  }

  private void checkClaim() {
    if (lastStop == LastStop.UNKNOWN && journal.state() != JournalReplay.State.WHOLE) {
      findings.add(
          Finding.damage(
              folder,
              "relies on a journal that is damaged or missing: acknowledged records may be"
                  + " lost. They are fetched from other replicas"));
    }
  }

  private void walkSegments() throws IOException {
    List<long[]> ends = new ArrayList<>();
    for (int i = 0; i < bases.size(); i++) {
      SegmentWalk walk = new SegmentWalk(disk, folder, bases.get(i), journal, findings);
      if (i > 0 && bases.get(i) < endOffset) {
        findings.add(
            Finding.damage(
                LogFiles.file(folder, bases.get(i), LogFiles.LOG),
                "overlaps with the previous segment"));
      }
      boolean last = i + 1 == bases.size();
      walk.run(last, recoveryPoint);
      endOffset = Math.max(endOffset, walk.nextOffset());
      sizeBytes += walk.size();
      tornTail |= last && walk.torn();
      padded |= walk.padded();
      ends.add(new long[] {walk.nextOffset(), walk.size()});
    }
    boolean asItIs = lastStop == LastStop.CLEAN && !tornTail && recoveryPoint >= endOffset;
    for (int i = 0; i < ends.size() && !asItIs; i++) {
      boolean last = i + 1 == ends.size();
      if (last || ends.get(i)[0] > recoveryPoint) {
        walkedBytes += ends.get(i)[1];
      }
    }
  }

  private Uuid topicId() throws IOException {
    try {
      return PartitionMetadata.read(disk, folder);
    } catch (MalformedFileException e) {
      findings.add(
          Finding.mended(
              folder.resolve(LogFiles.PARTITION_METADATA),
              "cannot be read and will be rewritten: " + e.getMessage()));
      return Uuid.ZERO_UUID;
    }
  }

  private void checkEpochs() throws IOException {
    Path file = folder.resolve(LogFiles.LEADER_EPOCHS);
    if (!disk.exists(file)) {
      return;
    }
    try {
      for (String[] entry : CheckpointLines.read(file, disk.read(file), 2)) {
        CheckpointLines.number(file, entry[0]);
        CheckpointLines.number(file, entry[1]);
      }
    } catch (MalformedFileException e) {
      findings.add(
          Finding.mended(file, "cannot be read and is built from the batches: " + e.getMessage()));
    }
  }

  private void checkSnapshots(Set<String> names) throws IOException {
    for (String name : names) {
      if (LogFiles.is(name, LogFiles.SNAPSHOT)
          && !new ProducerTable()
              .restore(
                  disk.read(folder.resolve(name)), LogFiles.offsetOf(name), 0, Long.MAX_VALUE)) {
        findings.add(
            Finding.mended(
                folder.resolve(name),
                "cannot be read; the producer state will be rebuilt from the batches"));
      }
    }
  }
}
