package io.millrace.directories;

import io.millrace.log.hosted.LogDirectory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Which log lies in which directory, and where the next one goes.
///
/// A monitor, except for [#get]: each produce to a synced topic asks there.
public final class LogTable {

  private final List<LogDirectory> directories;

  /// Never walked, so its order does not matter.
  private final Map<TopicPartition, LogEntry> byPartition = new ConcurrentHashMap<>();

  private final Map<LogDirectory, Set<LogEntry>> byDirectory = new LinkedHashMap<>();
  private final Map<TopicPartition, LogDirectory> preferred = new LinkedHashMap<>();
  private List<LogDirectory> cordoned = List.of();

  LogTable(List<LogDirectory> directories) {
    this.directories = directories;
  }

  @Nullable LogEntry get(TopicPartition partition) {
    return byPartition.get(partition);
  }

  /// The entry takes the place of any other of its partition.
  synchronized void put(LogEntry entry) {
    forget(byPartition.put(entry.hosted.partition(), entry));
    of(entry.hosted.directory()).add(entry);
  }

  /// @return null where there was none
  synchronized @Nullable LogEntry remove(TopicPartition partition) {
    LogEntry removed = byPartition.remove(partition);
    forget(removed);
    return removed;
  }

  private void forget(@Nullable LogEntry entry) {
    if (entry != null) {
      of(entry.hosted.directory()).remove(entry);
    }
  }

  private Set<LogEntry> of(LogDirectory directory) {
    return byDirectory.computeIfAbsent(directory, _ -> new LinkedHashSet<>());
  }

  /// Directory by directory.
  synchronized List<LogEntry> all() {
    List<LogEntry> all = new ArrayList<>(byPartition.size());
    byDirectory.values().forEach(all::addAll);
    return all;
  }

  synchronized int count(LogDirectory directory) {
    return of(directory).size();
  }

  synchronized List<LogEntry> in(LogDirectory directory) {
    return new ArrayList<>(of(directory));
  }

  /// These directories get no new replicas as long as there are others (`cordoned.log.dirs`).
  public synchronized void cordon(List<LogDirectory> now) {
    cordoned = List.copyOf(now);
  }

  public synchronized boolean isCordoned(LogDirectory directory) {
    return cordoned.contains(directory);
  }

  public synchronized void prefer(TopicPartition partition, LogDirectory directory) {
    preferred.put(partition, directory);
  }

  /// The online directory for a new replica: the preferred one, or the one with the fewest logs.
  /// Cordoned, impaired and avoided directories come last.
  public synchronized LogDirectory place(TopicPartition partition, Predicate<LogDirectory> avoided)
      throws IOException {
    LogDirectory wanted = preferred.remove(partition);
    if (wanted != null && wanted.isOnline()) {
      return wanted;
    }
    LogDirectory best = null;
    long fewest = Long.MAX_VALUE;
    for (LogDirectory directory : directories) {
      long logs =
          of(directory).size()
              + (cordoned.contains(directory) || avoided.test(directory) || directory.isImpaired()
                  ? 1L << 40
                  : 0);
      if (directory.isOnline() && logs < fewest) {
        best = directory;
        fewest = logs;
      }
    }
    if (best == null) {
      throw new IOException("no log directory is online");
    }
    return best;
  }
}
