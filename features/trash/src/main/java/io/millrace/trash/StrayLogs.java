package io.millrace.trash;

import io.millrace.log.format.PartitionMetadata;
import io.millrace.log.hosted.LogDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The `-stray` folders that are no items, such as replicas that were reassigned while this broker
/// was down. They stay until the metadata records the deletion of their topic, and then leave with
/// its items. Thread-safe. Methods that throw [IOException] block.
final class StrayLogs {
  private static final Logger LOG = LoggerFactory.getLogger("io.millrace.log.trash.StrayLogs");

  private record Stray(
      LogDirectory directory, Path folder, TopicPartition partition, Uuid topicId) {}

  private final Trash trash;
  private final Map<Path, Stray> strays = new ConcurrentSkipListMap<>();

  StrayLogs(Trash trash) {
    this.trash = trash;
  }

  void add(LogDirectory directory, Path folder, TopicPartition partition) {
    try {
      Uuid topicId = PartitionMetadata.read(trash.disk, folder);
      strays.put(folder, new Stray(directory, folder, partition, topicId));
    } catch (IOException e) {
      LOG.warn("{} stays until it is removed by hand: {}", folder, e.getMessage());
    }
  }

  boolean isEmpty() {
    return strays.isEmpty();
  }

  /// Deletes those whose topic was erased, or has left the trash.
  void expire(LogDirectory directory) throws IOException {
    for (Stray stray : ofDeletedTopics(directory, id -> !trash.rules().keepsDeleted(id))) {
      delete(stray, false);
    }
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
    boolean exists = strays.remove(stray.folder) != null && trash.disk.exists(stray.folder);
    if (exists) {
      trash.host.delete(stray.directory, stray.folder, stray.partition, urgent);
    }
    return exists;
  }
}
