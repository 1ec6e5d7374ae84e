package io.millrace.trash;

import io.millrace.log.LogOpenState;
import io.millrace.log.PartitionLog;
import io.millrace.log.format.PartitionMetadata;
import io.millrace.log.hosted.LogDirectory;
import io.millrace.log.producer.SnapshotFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The `-stray` folders that are no items. Replicas that were reassigned while this broker was down
/// are deleted once [MovedReplicas] confirms their copies. All others stay until the metadata
/// records the deletion of their topic, and then leave with its items. Thread-safe. Methods that
/// throw [IOException] block.
final class StrayLogs {
  private static final Logger LOG = LoggerFactory.getLogger("io.millrace.log.trash.StrayLogs");

  /// Contains a [MovedReplicas.Mark], as four numbers.
  private static final String MOVED_FILE = "moved-replica";

  private static final Pattern MARK =
      Pattern.compile("(\\d{1,9}) (-?\\d{1,9}) (-?\\d{1,18}) (\\d{1,18})");

  /// @param moved null unless the replica was reassigned
  private record Stray(
      LogDirectory directory,
      Path folder,
      TopicPartition partition,
      Uuid topicId,
      MovedReplicas.@Nullable Mark moved) {}

  private final Trash trash;
  private final Map<Path, Stray> strays = new ConcurrentSkipListMap<>();
  private final Map<Path, CompletableFuture<Boolean>> confirmations = new ConcurrentSkipListMap<>();

  StrayLogs(Trash trash) {
    this.trash = trash;
  }

  void add(LogDirectory directory, Path folder, TopicPartition partition) {
    try {
      Uuid topicId = PartitionMetadata.read(trash.disk, folder);
      strays.put(folder, new Stray(directory, folder, partition, topicId, readMark(folder)));
    } catch (IOException e) {
      LOG.warn("{} stays until it is removed by hand: {}", folder, e.getMessage());
    }
  }

  /// A folder that cannot be marked stays. Blocks.
  void markIfMoved(Path folder, TopicPartition partition, LogOpenState state, long highWatermark) {
    try {
      if (trash.rules().moved() instanceof MovedReplicas moved
          && moved.restoresIfMoved(new TopicIdPartition(state.topicId(), partition))
              instanceof Integer restores) {
        // After a crash, only a recovery finds the last records and their epoch.
        PartitionLog log =
            trash.open(folder, SnapshotFiles.showsRemoteRecords(trash.disk, folder, 0), state);
        long end = log.logEndOffset() > log.logStartOffset() ? log.logEndOffset() : 0;
        int epoch = log.epochs().epochForOffset(end - 1);
        log.abandon();
        trash.disk.replace(
            folder.resolve(MOVED_FILE),
            Utils.utf8(restores + " " + epoch + " " + highWatermark + " " + end));
      }
    } catch (IOException e) {
      LOG.warn("{} stays until it is removed by hand: {}", folder, e.getMessage());
    }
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
            Long.parseLong(numbers.group(4)))
        : null;
  }

  boolean isEmpty() {
    return strays.isEmpty();
  }

  /// Deletes those that are complete elsewhere, or whose topic was erased or has left the trash.
  void expire(LogDirectory directory) throws IOException {
    for (Stray stray : ofDeletedTopics(directory, id -> !trash.rules().keepsDeleted(id))) {
      delete(stray, false);
    }
    for (Stray stray : strays.values()) {
      if (stray.directory == directory && isCompleteElsewhere(stray) && delete(stray, false)) {
        LOG.info("Deleted {}: all replicas of {} are in sync", stray.folder, stray.partition);
      }
    }
  }

  /// Never waits: a later call finds the leader's response, and repeats a request that has failed.
  private boolean isCompleteElsewhere(Stray stray) {
    var id = new TopicIdPartition(stray.topicId, stray.partition);
    if (!(stray.moved instanceof MovedReplicas.Mark mark
        && trash.rules().moved() instanceof MovedReplicas moved
        && moved.isReplicated(id, mark))) {
      confirmations.remove(stray.folder);
      return false;
    }
    CompletableFuture<Boolean> confirmed = confirmations.get(stray.folder);
    if (confirmed == null || confirmed.isCompletedExceptionally()) {
      confirmations.put(stray.folder, moved.leaderHasRecords(id, mark));
      return false;
    }
    return confirmed.state() == Future.State.SUCCESS && confirmed.resultNow();
  }

  /// Deletes those of deleted topics until so many bytes are free.
  ///
  /// @return whether anything was deleted
  boolean evict(LogDirectory directory, long usableBytes) throws IOException {
    boolean deleted = false;
    for (Stray stray : ofDeletedTopics(directory, _ -> true)) {
      if (trash.disk.usableBytes(directory.path()) < usableBytes && delete(stray, true)) {
        trash.onEvicted(directory, stray.partition);
        deleted = true;
      }
    }
    return deleted;
  }

  private List<Stray> ofDeletedTopics(LogDirectory directory, Predicate<Uuid> which) {
    return strays.values().stream()
        .filter(it ->
            it.directory == directory
                && trash.rules().deletion(it.topicId) != TrashRules.Deletion.UNRECORDED
                && which.test(it.topicId))
        .toList();
  }

  private boolean delete(Stray stray, boolean urgent) throws IOException {
    confirmations.remove(stray.folder);
    boolean exists = strays.remove(stray.folder) != null && trash.disk.exists(stray.folder);
    if (exists) {
      trash.host.delete(stray.directory, stray.folder, stray.partition, urgent);
    }
    return exists;
  }
}
