package io.millrace.trash;

import io.millrace.directories.ClosedLog;
import io.millrace.directories.DeletionReason;
import io.millrace.log.LogOpenState;
import io.millrace.log.budget.UnusedSpace;
import io.millrace.log.format.PartitionMetadata;
import io.millrace.log.hosted.HostedLog;
import io.millrace.log.hosted.LogDirectory;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Future;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The `-stray` folders that are no items. Every reassigned replica with records becomes one, and
/// is deleted once [MovedReplicas] confirms its copies. All others stay until the metadata records
/// the deletion of their topic, and then leave with its items. Thread-safe. Methods that throw
/// [IOException] block.
final class StrayLogs {
  private static final Logger LOG = LoggerFactory.getLogger("io.millrace.log.trash.StrayLogs");

  /// Contains a [MovedReplicas.Mark], as four numbers, and a fifth after a handover.
  private static final String MOVED_FILE = "moved-replica";

  private static final Pattern MARK =
      Pattern.compile("(\\d{1,9}) (-?\\d{1,9}) (-?\\d{1,18}) (\\d{1,18})(?: (\\d{1,9}))?");

  /// @param moved null unless the replica was reassigned
  /// @param delayMs for the readers of a log that was open
  private record Stray(
      LogDirectory directory,
      Path folder,
      TopicPartition partition,
      Uuid topicId,
      MovedReplicas.@Nullable Mark moved,
      long delayMs) {}

  /// A leader's response, with what [MovedReplicas] showed at the time of the request.
  private record Confirmation(
      boolean replicated, int cleanEpoch, CompletableFuture<Boolean> response) {
    boolean is(boolean expected) {
      return response.state() == Future.State.SUCCESS && response.resultNow() == expected;
    }
  }

  private final Trash trash;
  private final Map<Path, Stray> strays = new ConcurrentSkipListMap<>();
  private final Map<Path, Confirmation> confirmations = new ConcurrentSkipListMap<>();
  private final Set<Path> unsynced = new ConcurrentSkipListSet<>();

  StrayLogs(Trash trash) {
    this.trash = trash;
  }

  void add(LogDirectory directory, Path folder, TopicPartition partition) {
    try {
      Uuid topicId = PartitionMetadata.read(trash.disk, folder);
      strays.put(folder, new Stray(directory, folder, partition, topicId, readMark(folder), 0));
    } catch (IOException e) {
      LOG.warn("{} stays until it is removed by hand: {}", folder, e.getMessage());
    }
  }

  /// Sets aside the closed log of a replica that was reassigned just now. Blocks.
  ///
  /// @return false if none of its records can have been committed
  boolean keep(HostedLog hosted, ClosedLog log, DeletionReason.Reassigned reassignment)
      throws IOException {
    if (log.endOffset() == 0) {
      return false;
    }
    LogDirectory directory = hosted.directory();
    Path folder = trash.host.newFolder(directory, hosted.partition());
    trash.disk.rename(log.folder(), folder);
    trash.disk.syncDirectory(directory.path());
    MovedReplicas.Mark mark =
        trash.rules().moved() instanceof MovedReplicas moved
            ? mark(moved, folder, log, reassignment.highWatermark(), reassignment.handoverEpoch())
            : null;
    unsynced.add(folder);
    long delayMs = log.deleteDelayMs();
    strays.put(
        folder, new Stray(directory, folder, hosted.partition(), hosted.topicId(), mark, delayMs));
    return true;
  }

  /// Marks a folder that the start has set aside. One that cannot be marked stays. Blocks.
  void markIfMoved(Path folder, TopicPartition partition, LogOpenState state, long highWatermark) {
    try {
      if (trash.rules().moved() instanceof MovedReplicas moved
          && moved.isMoved(new TopicIdPartition(state.topicId(), partition))) {
        ClosedLog log = StrayEnd.read(trash.disk, folder, state);
        // A killed process may have left the records and the topic id in the page cache.
        TrashItem.syncFolder(trash.disk, folder);
        mark(moved, folder, log, highWatermark, -1);
      }
    } catch (IOException e) {
      LOG.warn("{} stays until it is removed by hand: {}", folder, e.getMessage());
    }
  }

  /// Returns the mark even if it cannot be stored: a full disk needs the deletion most.
  private MovedReplicas.Mark mark(
      MovedReplicas moved, Path folder, ClosedLog log, long highWatermark, int handoverEpoch) {
    long end = log.endOffset();
    int epoch = log.epoch();
    var mark = new MovedReplicas.Mark(moved.restores(), epoch, highWatermark, end, handoverEpoch);
    String text = mark.restores() + " " + epoch + " " + highWatermark + " " + end;
    try {
      trash.disk.replace(
          folder.resolve(MOVED_FILE),
          Utils.utf8(mark.isHandedOver() ? text + " " + handoverEpoch : text));
    } catch (IOException e) {
      LOG.warn("{} may stay until it is removed by hand: {}", folder, e.getMessage());
    }
    return mark;
  }

  private MovedReplicas.@Nullable Mark readMark(Path folder) throws IOException {
    Path file = folder.resolve(MOVED_FILE);
    Matcher numbers =
        MARK.matcher(trash.disk.exists(file) ? Utils.utf8(trash.disk.read(file)) : "");
    return numbers.matches()
        ? new MovedReplicas.Mark(
            Integer.parseInt(numbers.group(1)),
            Integer.parseInt(numbers.group(2)),
            Long.parseLong(numbers.group(3)),
            Long.parseLong(numbers.group(4)),
            numbers.group(5) == null ? -1 : Integer.parseInt(numbers.group(5)))
        : null;
  }

  boolean isEmpty() {
    return strays.isEmpty();
  }

  /// Deletes those that are complete elsewhere, or whose topic was erased or has left the trash.
  void expire(LogDirectory directory) throws IOException {
    for (Stray stray : strays.values()) {
      if (stray.directory != directory) {
        continue;
      }
      boolean completeElsewhere = isCompleteElsewhere(stray);
      if (verdict(stray, completeElsewhere).isDue()) {
        if (delete(stray, stray.delayMs) && completeElsewhere) {
          LOG.info(
              "Deleted {}: the replicas of {} have its records", stray.folder, stray.partition);
        }
      } else if (!isLeaving(stray) && unsynced.remove(stray.folder)) {
        sync(stray);
      }
    }
  }

  private Verdict verdict(Stray stray, boolean completeElsewhere) {
    TrashRules.Deletion deletion = trash.rules().deletion(stray.topicId);
    // A topic that the history lacks would be recorded as deleted.
    boolean kept =
        deletion != TrashRules.Deletion.UNRECORDED && trash.rules().keepsDeleted(stray.topicId);
    return Verdict.ofStray(deletion, kept, completeElsewhere);
  }

  private void sync(Stray stray) throws IOException {
    try {
      TrashItem.syncFolder(trash.disk, stray.folder);
    } catch (NoSuchFileException _) {
      // An operator has removed it.
    }
  }

  /// The folders of ordinary reassignments, which need no attention, and the likely last copies.
  Map<Path, UnusedSpace.Entry> folders(LogDirectory directory) {
    Map<Path, UnusedSpace.Entry> folders = new TreeMap<>();
    for (Stray stray : strays.values()) {
      if (stray.directory == directory && kindOf(stray) instanceof UnusedSpace.Kind kind) {
        folders.put(
            stray.folder,
            new UnusedSpace.Entry(
                kind,
                stray.partition.topic(),
                String.valueOf(stray.folder.getFileName()),
                UnusedSpace.sizeOf(trash.disk, stray.folder)));
      }
    }
    return folders;
  }

  /// Returns null for a folder that is reported like any other with records.
  private UnusedSpace.@Nullable Kind kindOf(Stray stray) {
    if (isLeaving(stray)) {
      return UnusedSpace.Kind.DELETED;
    }
    var id = new TopicIdPartition(stray.topicId, stray.partition);
    boolean suspect =
        stray.moved instanceof MovedReplicas.Mark mark
            && trash.rules().moved() instanceof MovedReplicas moved
            && moved.mayHaveLostRecords(id, mark);
    return suspect || isDenied(stray) ? UnusedSpace.Kind.LAST_COPY : null;
  }

  private boolean isDenied(Stray stray) {
    return confirmations.get(stray.folder) instanceof Confirmation confirmed && confirmed.is(false);
  }

  /// Whether a replica that was handed over only waits for its leader's confirmation.
  private boolean isLeaving(Stray stray) {
    return !isDenied(stray)
        && stray.moved instanceof MovedReplicas.Mark mark
        && mark.isHandedOver()
        && trash.rules().moved() instanceof MovedReplicas moved
        && moved.isReplicated(new TopicIdPartition(stray.topicId, stray.partition), mark);
  }

  /// Never waits: a later call finds the leader's response, and repeats a request that has failed.
  private boolean isCompleteElsewhere(Stray stray) {
    var id = new TopicIdPartition(stray.topicId, stray.partition);
    if (!(stray.moved instanceof MovedReplicas.Mark mark
        && trash.rules().moved() instanceof MovedReplicas moved)) {
      return false;
    }
    boolean replicated = moved.isReplicated(id, mark);
    // A folder that must stay anyway is compared too, so that a last copy is reported as such.
    if (!replicated && (!moved.isMoved(id) || moved.mayHaveLostRecords(id, mark))) {
      confirmations.remove(stray.folder);
      return false;
    }
    int cleanEpoch = moved.lastCleanEpoch(id, mark);
    Confirmation confirmed = confirmations.get(stray.folder);
    if (confirmed == null
        || confirmed.response.isCompletedExceptionally()
        || confirmed.replicated != replicated
        || confirmed.cleanEpoch != cleanEpoch) {
      confirmations.put(
          stray.folder, new Confirmation(replicated, cleanEpoch, moved.leaderHasRecords(id, mark)));
      return false;
    }
    return replicated && confirmed.is(true);
  }

  /// Deletes those of deleted topics until so many bytes are free.
  ///
  /// @return whether anything was deleted
  boolean evict(LogDirectory directory, long usableBytes) throws IOException {
    boolean deleted = false;
    for (Stray stray : strays.values()) {
      if (stray.directory == directory
          && verdict(stray, false) != Verdict.KEEP
          && trash.disk.usableBytes(directory.path()) < usableBytes
          && delete(stray, TrashRemoval.AT_ONCE)) {
        trash.onEvicted(directory, stray.partition);
        deleted = true;
      }
    }
    return deleted;
  }

  private boolean delete(Stray stray, long delayMs) throws IOException {
    confirmations.remove(stray.folder);
    unsynced.remove(stray.folder);
    boolean exists = strays.remove(stray.folder) != null && trash.disk.exists(stray.folder);
    if (exists) {
      trash.removal.delete(stray.directory, stray.folder, stray.partition, delayMs);
    }
    return exists;
  }
}
