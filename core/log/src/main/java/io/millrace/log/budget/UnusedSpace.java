package io.millrace.log.budget;

import io.millrace.runtime.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Sums the files of a log directory that belong to no open log, by kind and topic. Stray folders
/// are listed one by one, because each may need an operator.
public final class UnusedSpace {
  /// Another program's folder may be of any size.
  private static final int MAX_FILES_PER_FOLDER = 100_000;

  /// For each of the two kinds of stray folders. Further ones are summed by topic.
  private static final int MAX_LISTED_FOLDERS = 1_000;

  public enum Kind {
    /// Items that expire, and yield their space.
    TRASH,
    MISSED_DELETION,
    CONFLICT,
    /// Logs that restored metadata does not list.
    UNLISTED,
    /// Stray folders with records that their partition may have lost.
    LAST_COPY,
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
  private final Map<Kind, List<Entry>> listed =
      Map.of(Kind.LAST_COPY, new ArrayList<>(), Kind.STRAY, new ArrayList<>());

  public void add(Entry entry) {
    if (listed.get(entry.kind) instanceof List<Entry> folders
        && folders.size() < MAX_LISTED_FOLDERS) {
      folders.add(entry);
      return;
    }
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

  /// In the order of the kinds.
  public List<Entry> entries() {
    return Stream.concat(listed.values().stream().flatMap(List::stream), entries.values().stream())
        .filter(entry -> entry.bytes > 0)
        .sorted(Comparator.comparing(Entry::kind))
        .toList();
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
