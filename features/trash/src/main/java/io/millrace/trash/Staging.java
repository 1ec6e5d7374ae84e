package io.millrace.trash;

import io.millrace.directories.DirectoryTrash;
import io.millrace.log.LogOpenState;
import io.millrace.log.LogView;
import io.millrace.log.OpenTransactions;
import io.millrace.log.PartitionLog;
import io.millrace.log.Trashable;
import io.millrace.log.epoch.EpochFile;
import io.millrace.log.format.LogFiles;
import io.millrace.log.hosted.LogDirectory;
import io.millrace.log.hosted.OwnedLog;
import io.millrace.log.journal.JournalReplay;
import io.millrace.log.segment.CorruptRange;
import io.millrace.log.segment.SegmentFiles;
import io.millrace.log.shutdown.LastStop;
import io.millrace.runtime.Disk;
import io.millrace.runtime.Invariant;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Builds the logs of a restored topic before the topic exists, and hands them over when it is
/// created. The sources stay unchanged, so a restore can be interrupted at any point. Methods
/// block.
public final class Staging implements DirectoryTrash.StagedLogs {

  /// @param markerEpoch the leader epoch for the markers that end open transactions
  /// @param committed the producers whose open transactions are committed
  public record Target(
      TopicIdPartition partition, long start, long end, int markerEpoch, List<Long> committed) {}

  private final Trash trash;

  /// Adopted folders whose offsets are only in their notes, and not in the checkpoints yet.
  private final Map<Path, LogDirectory> adopted = new LinkedHashMap<>();

  Staging(Trash trash) {
    this.trash = trash;
  }

  /// Links an item, the live log that continues it, or both, into a new log.
  ///
  /// @return the new log's first local offset
  public long stage(@Nullable TrashItem item, @Nullable OwnedLog live, Target target)
      throws IOException {
    LogDirectory directory =
        item != null ? item.directory() : Invariant.present(live, "a source").hosted().directory();
    if (item != null && item.note().cause().isWholeLog()) {
      TrashNote checked = LostSegments.check(trash.disk, item.folder(), item.note());
      if (!checked.equals(item.note())) {
        item.update(_ -> checked);
        throw new IOException(item.folder() + " has lost segments");
      }
    }
    TrashItem staged =
        trash.create(directory, note(target, new LogExtent(0, 0, 0, 0, new TreeMap<>()), false));
    try {
      @Nullable LogExtent[] linked = new LogExtent[1];
      if (live != null) {
        live.guardedForTrash(log -> linked[0] = linkLive(item, log, staged.folder()));
        // After a power failure, the source must not append to a shared segment again.
        trash.disk.syncDirectory(live.hosted().trashable().view().dir());
      }
      LogExtent extent = linked[0];
      if (extent == null && item != null) {
        extent = linkItem(item, staged.folder(), true);
      }
      if (extent == null || extent.start() > target.start || extent.end() < target.end) {
        throw new IOException("the log has changed since the plan");
      }
      return complete(staged, extent, target);
    } catch (IOException e) {
      trash.purge(staged);
      if (item != null
          && item.note().keepBelow() == TrashNote.CLOSED
          && e instanceof IncompleteCopyException shortened) {
        // The next plan prefers another replica, or names the loss.
        item.update(note -> note.shortenedTo(shortened.end));
      }
      throw e;
    }
  }

  private TrashNote note(Target target, LogExtent extent, boolean complete) {
    return TrashNote.of(
        target.partition,
        TrashCause.STAGED,
        trash.world.clock().wallMs(),
        TopicPolicy.Definition.UNKNOWN,
        extent,
        complete);
  }

  private @Nullable LogExtent linkLive(@Nullable TrashItem item, Trashable segments, Path folder)
      throws IOException {
    LogView log = segments.view();
    LogTrash source = LogTrash.of(segments);
    source.beforeStartStored();
    LogExtent extent =
        item == null ? LogExtent.of(log, log.logStartOffset(), 0) : source.continuation(item);
    if (extent == null || !log.damage().isEmpty()) {
      return null;
    }
    segments.seal();
    long from = item == null ? log.firstSegmentOffset() : linkItem(item, folder, false).end();
    segments.linkInto(folder, from, extent.end());
    return extent;
  }

  /// @param last whether no live log follows. The item's last segment may then be the active one of
  ///   a log, and is copied if it is shared
  private LogExtent linkItem(TrashItem item, Path folder, boolean last) throws IOException {
    Disk disk = trash.disk;
    try (var _ = item.lock()) {
      LogExtent extent = item.note().extent();
      for (String name : disk.list(item.folder()).reversed()) {
        long offset = LogFiles.offsetOf(name);
        if (LogFiles.is(name, LogFiles.SNAPSHOT)
            ? offset <= extent.end()
            : offset < extent.end() && LogFiles.SEGMENT.contains(LogFiles.suffixOf(name))) {
          if (last && LogFiles.is(name, LogFiles.LOG)) {
            last = false;
            SegmentFiles.unshare(disk, item.folder().resolve(name));
          }
          disk.link(item.folder().resolve(name), folder.resolve(name));
        }
      }
      return extent;
    }
  }

  private long complete(TrashItem staged, LogExtent extent, Target target) throws IOException {
    Disk disk = trash.disk;
    Path folder = staged.folder();
    unshareIndexes(folder, extent.recoveryPoint());
    disk.overwrite(LogFiles.file(folder, extent.end(), LogFiles.LOG), new byte[0]);
    disk.overwrite(
        folder.resolve(LogFiles.LEADER_EPOCHS),
        EpochFile.content(extent.leaderEpochs(), extent.end()));
    // As a tiered log, it keeps its start offset even if that precedes its first segment.
    PartitionLog log =
        trash.open(
            folder,
            true,
            new LogOpenState(
                target.start,
                extent.recoveryPoint(),
                LastStop.UNKNOWN,
                target.partition.topicId(),
                false,
                extent.end(),
                JournalReplay.State.ABSENT));
    try {
      if (log.logEndOffset() < target.end || !log.damage().isEmpty()) {
        throw new IncompleteCopyException(
            log.firstDamage() instanceof CorruptRange damage
                ? damage.firstOffset()
                : log.logEndOffset());
      }
      log.truncateTo(target.end);
      log.roll();
      OpenTransactions.end(log, target.markerEpoch, target.committed);
      if (log.producers().activeProducers().stream()
          .anyMatch(producer -> producer.currentTxnStartOffset() >= 0)) {
        throw new IOException("an open transaction cannot be ended");
      }
      log.close();
    } finally {
      log.abandon();
    }
    TrashItem.syncFolder(disk, folder);
    staged.update(_ -> note(target, LogExtent.of(log, target.start, log.logEndOffset()), true));
    TrashItem.syncFolder(disk, folder);
    return log.localStartOffset();
  }

  /// A power failure or corruption has shortened the source.
  private static final class IncompleteCopyException extends IOException {
    private static final long serialVersionUID = 1;
    final long end;

    IncompleteCopyException(long end) {
      super("the copy is intact only below offset " + end);
      this.end = end;
    }
  }

  /// Recovery rewrites transaction indexes, and the other indexes from the recovery point on.
  private void unshareIndexes(Path folder, long recoveryPoint) throws IOException {
    List<String> names = trash.disk.list(folder);
    long recovered = TrashItem.baseOffsetOf(names, recoveryPoint - 1);
    for (String name : names) {
      boolean lookup =
          LogFiles.is(name, LogFiles.OFFSET_INDEX) || LogFiles.is(name, LogFiles.TIME_INDEX);
      if (LogFiles.is(name, LogFiles.TRANSACTION_INDEX)
          || (lookup && LogFiles.offsetOf(name) >= recovered)) {
        SegmentFiles.unshare(trash.disk, folder.resolve(name));
      }
    }
  }

  /// The logs that wait for this topic.
  public List<TrashItem> staged(Uuid topicId) {
    return trash.itemsOf(topicId, note -> note.cause() == TrashCause.STAGED);
  }

  private @Nullable TrashItem find(TopicIdPartition partition) {
    return staged(partition.topicId()).stream()
        .filter(item -> item.note().partition().equals(partition) && item.note().inSync())
        .findFirst()
        .orElse(null);
  }

  @Override
  public @Nullable LogDirectory directoryOf(TopicIdPartition partition) {
    return find(partition) instanceof TrashItem item ? item.directory() : null;
  }

  @Override
  public void adopt(TopicIdPartition partition) throws IOException {
    if (find(partition) instanceof TrashItem item) {
      trash.disk.rename(
          item.folder(), item.directory().path().resolve(partition.topicPartition().toString()));
      trash.take(item);
      trash.disk.syncDirectory(item.directory().path());
    }
  }

  @Override
  public LogOpenState openState(LogDirectory directory, Path folder, LogOpenState stored)
      throws IOException {
    if (!(TrashNote.read(trash.disk, folder) instanceof TrashNote note)) {
      return stored;
    }
    synchronized (this) {
      adopted.put(folder, directory);
    }
    return note.cause() != TrashCause.STAGED
        ? stored
        : new LogOpenState(
            Math.max(stored.logStartOffset(), note.extent().start()),
            Math.max(stored.recoveryPoint(), note.extent().end()),
            stored.lastStop(),
            stored.topicId(),
            stored.topicIdRead(),
            stored.compactedBelow(),
            stored.journal());
  }

  synchronized void forget(Path folder) {
    adopted.remove(folder);
  }

  synchronized boolean isIdle() {
    return adopted.isEmpty();
  }

  /// Checkpoints the adopted logs that are open, and deletes their notes.
  void finishAdoptions(LogDirectory directory) throws IOException {
    List<Path> folders;
    synchronized (this) {
      folders =
          adopted.keySet().stream()
              .filter(folder -> adopted.get(folder) == directory && trash.host.isOpen(folder))
              .toList();
    }
    if (!folders.isEmpty()) {
      trash.host.writeCheckpoints(directory);
    }
    for (Path folder : folders) {
      synchronized (this) {
        if (adopted.remove(folder) != null) {
          trash.disk.delete(folder.resolve(TrashNote.FILE));
        }
      }
    }
  }
}
