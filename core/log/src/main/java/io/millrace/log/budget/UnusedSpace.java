package io.millrace.log.budget;

import io.millrace.runtime.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Sums the files of a log directory that belong to no open log, by kind and topic.
public final class UnusedSpace {
  /// Another program's folder may be of any size.
  private static final int MAX_FILES_PER_FOLDER = 100_000;

  public enum Kind {
    /// Items that expire, and yield their space.
    TRASH,
    MISSED_DELETION,
    CONFLICT,
    /// Logs that restored metadata does not list.
    UNLISTED,
    /// Any other folder with segments.
    STRAY,
    /// Folders that wait for their deletion.
    DELETED,
    /// Copies of logs that move to this directory.
    FUTURE,
    /// The node's own files, such as the metadata log, the journal and the cache of remote records.
    NODE,
    FOREIGN
  }

  /// @param example the name of one of the files or folders
  public record Entry(Kind kind, @Nullable String topic, String example, long bytes) {}

  private final Map<String, Entry> entries = new TreeMap<>();

  public void add(Entry entry) {
    entries.merge(
        entry.kind + " " + entry.topic,
        entry,
        (sum, next) ->
            new Entry(
                sum.kind,
                sum.topic,
                sum.bytes > 0 ? sum.example : next.example,
                sum.bytes + next.bytes));
  }

  public List<Entry> entries() {
    return entries.values().stream().filter(entry -> entry.bytes > 0).toList();
  }

  /// The size of a file, or of all files in a folder that are readable and still exist. Blocks.
  public static long sizeOf(Disk disk, Path root) {
    long bytes = 0;
    var pending = new ArrayDeque<>(List.of(root));
    for (int files = 0; files < MAX_FILES_PER_FOLDER && !pending.isEmpty(); files++) {
      bytes += visit(disk, pending.remove(), pending);
    }
    return bytes;
  }

  private static long visit(Disk disk, Path path, ArrayDeque<Path> pending) {
    try {
      if (!disk.isDirectory(path)) {
        return disk.size(path);
      }
      disk.list(path).forEach(name -> pending.add(path.resolve(name)));
      return 0;
    } catch (IOException _) {
      return 0;
    }
  }
}
