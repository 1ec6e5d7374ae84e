package io.millrace.trash;

import io.millrace.directories.DirectoryTrash;
import io.millrace.log.FlushTicket;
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
import io.millrace.log.shutdown.LastStop;
import io.millrace.runtime.Disk;
import io.millrace.runtime.Invariant;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Builds the logs of a restored topic before the topic exists, and hands them over when it is
/// created. Methods block.
///
/// ```
///  EMPTY --link the sources--> LINKED --recover, cut, end transactions, sync--> COMPLETE
///  COMPLETE --the topic is created: rename--> ADOPTED --checkpoint, delete the note--> a replica
///  EMPTY, LINKED, COMPLETE --a failure, a discarded source, expiry, or eviction--> deleted
/// ```
///
/// The state is in the staged folder: its note is `inSync` from COMPLETE on. The sources are only
/// read and linked, and a log copies a shared file before it changes it ([Disk#open]). A restore
/// can therefore fail or be interrupted at any point.
public final class Staging implements DirectoryTrash.StagedLogs {

  /// How long a running restore holds its logs on a full disk after each request.
  public static final long LEASE_NANOS = 30_000_000_000L;

  /// The same once the topic's creation may be under way. It exceeds the timeouts of those steps.
  private static final long CREATION_NANOS = 4 * LEASE_NANOS;

  /// @param markerEpoch the leader epoch for the markers that end open transactions
  /// @param committed the producers whose open transactions are committed
  public record Target(
      TopicIdPartition partition, long start, long end, int markerEpoch, List<Long> committed) {}

  private final Trash trash;

  /// Adopted folders whose offsets are only in their notes, and not in the checkpoints yet.
  private final Map<Path, LogDirectory> adopted = new LinkedHashMap<>();

  /// By topic id, the time of a restore's last request. Also the lock of [#abandon].
  private final Map<Uuid, Long> requestNanos = new HashMap<>();

  private final long startNanos;

  Staging(Trash trash, long startNanos) {
    this.trash = trash;
    this.startNanos = startNanos;
  }

  /// Holds the topic's staged logs for another lease. Does not block.
  public void renew(Uuid topicId) {
    long nowNanos = trash.world.clock().nanos();
    synchronized (requestNanos) {
      requestNanos.values().removeIf(it -> nowNanos - it > CREATION_NANOS);
      requestNanos.put(topicId, nowNanos);
    }
  }

  /// Whether the partition may begin with a staged log, which must then survive a full disk (T9).
  boolean isAwaited(TopicIdPartition partition) {
    long nowNanos = trash.world.clock().nanos();
    Long last;
    synchronized (requestNanos) {
      last = requestNanos.get(partition.topicId());
    }
    return trash.rules().mayHost(partition)
        || (trash.rules().isRestoring(partition.topicId())
            ? nowNanos - Objects.requireNonNullElse(last, startNanos) < CREATION_NANOS
            : last != null && nowNanos - last < LEASE_NANOS);
  }

  /// Precedes an eviction, so that a concurrent [#renew] either holds the log or finds it missing.
  ///
  /// @return false if it is awaited
  boolean abandon(TrashItem item) {
    synchronized (requestNanos) {
      if (!isAwaited(item.note().partition())) {
        item.markEvicted();
      }
      return item.isEvicted();
    }
  }

  /// Links an item, the live log that continues it, or both, into a new log.
  ///
  /// @return the new log's first local offset
  public long stage(@Nullable TrashItem item, @Nullable OwnedLog live, Target target)
      throws IOException {
    LogDirectory directory =
        item != null ? item.directory() : Invariant.present(live, "a source").hosted().directory();
    var empty = new LogExtent(0, 0, 0, 0, new TreeMap<>());
    TrashItem staged =
        trash.create(directory, note(target, empty, false, item == null ? "" : item.name()));
    try {
      @Nullable LogExtent[] linked = new LogExtent[1];
      if (live != null) {
        live.guardedForTrash(log -> linked[0] = linkLive(item, log, staged.folder()));
        // Earlier releases would append to the shared segment if a power failure undid the roll.
        trash.disk.syncDirectory(live.hosted().trashable().view().dir());
      }
      LogExtent extent = linked[0];
      if (extent == null && item != null) {
        extent = linkItem(item, staged.folder());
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
        item.onIntactBelow(shortened.end);
      }
      throw e;
    }
  }

  private TrashNote note(Target target, LogExtent extent, boolean complete, String source) {
    return TrashNote.ofStaged(
        target.partition, trash.world.clock().wallMs(), extent, complete, source);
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
    long from = item == null ? log.firstSegmentOffset() : linkItem(item, folder).end();
    segments.linkInto(folder, from, extent.end());
    return extent;
  }

  private LogExtent linkItem(TrashItem item, Path folder) throws IOException {
    Disk disk = trash.disk;
    try (var _ = item.lock()) {
      TrashNote note = item.verifiedNote();
      LogExtent extent = note.extent();
      List<String> names = disk.list(item.folder());
      for (String name : names) {
        long offset = LogFiles.offsetOf(name);
        if (LogFiles.is(name, LogFiles.SNAPSHOT)
            ? offset <= extent.end()
            : offset < extent.end() && isSegmentFile(name)) {
          disk.link(item.folder().resolve(name), folder.resolve(name));
        }
      }
      // Only its batches can show that a deleted log's active segment is complete.
      return note.cause().isWholeLog() && !names.contains(LogFiles.name(extent.end(), LogFiles.LOG))
          ? extent.checkedFrom(Math.max(0, extent.end() - 1))
          : extent;
    }
  }

  /// Includes those of an interrupted compaction, which the staged log's recovery finishes.
  private static boolean isSegmentFile(String name) {
    String suffix = LogFiles.suffixOf(name);
    return LogFiles.SEGMENT.contains(suffix)
        || suffix.endsWith(LogFiles.SWAP)
        || suffix.endsWith(LogFiles.CLEANED);
  }

  private long complete(TrashItem staged, LogExtent extent, Target target) throws IOException {
    Disk disk = trash.disk;
    Path folder = staged.folder();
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
            target.partition.partition(),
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
      // The sync of the whole folder follows.
      FlushTicket last = log.flusher().beginClose(false);
      if (last != null) {
        last.write();
        last.skipSyncs();
        last.run();
      }
    } finally {
      log.abandon();
    }
    TrashItem.syncFolder(disk, folder);
    LogExtent whole = LogExtent.of(log, target.start, log.logEndOffset());
    staged.update(it -> note(target, whole, true, it.source()));
    staged.sync();
    staged.markVerified();
    return log.localStartOffset();
  }

  /// A power failure or corruption has shortened the source.
  private static final class IncompleteCopyException extends IOException {
    private static final long serialVersionUID = 1;
    final long end;

    IncompleteCopyException(int partition, long end) {
      super(
          "A copy of partition %d is intact only below offset %d. Without a complete copy, a restore needs --accept loses-records."
              .formatted(partition, end));
      this.end = end;
    }
  }

  /// The logs that wait for this topic.
  public List<TrashItem> staged(Uuid topicId) {
    return trash.itemsOf(topicId, note -> note.cause() == TrashCause.STAGED).stream()
        .filter(item -> !item.isEvicted())
        .toList();
  }

  /// The topics for which logs were staged from any of these items.
  public Stream<Uuid> targetsOf(Set<String> items) {
    return trash.items(note -> items.contains(note.source())).stream()
        .map(it -> it.note().partition().topicId())
        .distinct();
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
  public LogOpenState adopt(TopicIdPartition partition) throws IOException {
    if (find(partition) instanceof TrashItem item) {
      trash.disk.rename(
          item.folder(), item.directory().path().resolve(partition.topicPartition().toString()));
      trash.take(item);
      // A power failure may have undone an earlier adoption, and torn what was appended after it.
      if (item.isVerified()) {
        return new LogOpenState(0, 0, LastStop.KILLED, partition.topicId());
      }
    }
    return LogOpenState.unknown(partition.topicId());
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
      // Under its staged name, a folder without a note would be no item.
      trash.disk.syncDirectory(directory.path());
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
