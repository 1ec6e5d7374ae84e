package io.millrace.directories;

import io.millrace.log.format.MalformedFileException;
import io.millrace.log.format.OffsetCheckpoint;
import io.millrace.runtime.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The content of one directory's four checkpoint files. Each is read once, and replaced as a whole
/// when it changes. A damaged file counts as lost, so recovery scans whole logs.
///
/// A monitor, which may be taken under a log's guard. Changes block for the disk.
final class CheckpointFiles {

  private static final Logger LOG =
      LoggerFactory.getLogger("io.millrace.log.directory.DirectoryCheckpoints");

  private final Disk disk;
  private final Path directory;
  private final Map<String, Map<TopicPartition, Long>> files = new LinkedHashMap<>();

  /// Changes when an offset may have decreased. Offsets that were gathered earlier are then stale.
  private int version;

  CheckpointFiles(Disk disk, Path directory) {
    this.disk = disk;
    this.directory = directory;
  }

  synchronized void read() throws IOException {
    for (String name : OffsetCheckpoint.ALL) {
      Path file = directory.resolve(name);
      try {
        if (disk.exists(file)) {
          files.put(name, OffsetCheckpoint.read(disk, file));
        }
      } catch (MalformedFileException e) {
        LOG.warn("{} cannot be used and will be rewritten", file, e);
      }
    }
  }

  synchronized boolean exists(String name) {
    return files.containsKey(name);
  }

  synchronized long offset(String name, TopicPartition partition, long otherwise) {
    return content(name).getOrDefault(partition, otherwise);
  }

  synchronized Map<TopicPartition, Long> select(
      String name, Collection<TopicPartition> partitions) {
    Map<TopicPartition, Long> selected = new LinkedHashMap<>();
    partitions.forEach(partition -> selected.computeIfAbsent(partition, content(name)::get));
    return selected;
  }

  synchronized boolean hasOffsets(TopicPartition partition) {
    return files.values().stream().anyMatch(file -> file.getOrDefault(partition, 0L) > 0);
  }

  synchronized int version() {
    return version;
  }

  synchronized void invalidate() {
    version++;
  }

  /// Writes nothing if the offsets are stale. The next round gathers them again.
  synchronized void replaceIfCurrent(int gatheredAt, String name, Map<TopicPartition, Long> offsets)
      throws IOException {
    if (gatheredAt == version) {
      replace(name, offsets);
    }
  }

  synchronized void replace(String name, Map<TopicPartition, Long> offsets) throws IOException {
    if (offsets.equals(files.get(name))) {
      return;
    }
    OffsetCheckpoint.write(disk, directory.resolve(name), offsets);
    // Updated in place: each young collection would have to copy a new map of all partitions.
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

  synchronized void rewrite(String name) throws IOException {
    if (exists(name)) {
      OffsetCheckpoint.write(disk, directory.resolve(name), content(name));
    }
  }

  synchronized void lower(String name, TopicPartition partition, long offset) throws IOException {
    invalidate();
    if (offset(name, partition, 0) > offset) {
      Map<TopicPartition, Long> offsets = new LinkedHashMap<>(content(name));
      offsets.put(partition, offset);
      replace(name, offsets);
    }
  }

  synchronized void drop(List<String> names, Predicate<TopicPartition> gone) throws IOException {
    invalidate();
    for (String name : names) {
      Map<TopicPartition, Long> left = new LinkedHashMap<>(content(name));
      if (left.keySet().removeIf(gone)) {
        replace(name, left);
      }
    }
  }

  private Map<TopicPartition, Long> content(String name) {
    return files.getOrDefault(name, Map.of());
  }
}
