package io.millrace.replication.hosted;

import io.millrace.directories.LogDirectories;
import io.millrace.log.hosted.LogDirectory;
import io.millrace.replication.partition.Partition;
import io.millrace.runtime.EventLoop;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/// Has raised log starts written down, so that no crash brings back what was deleted: one file a
/// log directory, replaced on a worker; what is asked for meanwhile goes with the next one. A
/// directory that is full is tried again.
///
/// A monitor; asked from any thread, under partitions' guards, too.
public final class LogStarts {

  private static final long RETRY_NANOS = 1_000_000_000L;

  private final LogDirectories directories;

  private final EventLoop loop;

  /// A directory has an entry while one of its workers is writing.
  private final Map<LogDirectory, Set<Partition>> waiting = new LinkedHashMap<>();

  /// @param loop times what is tried again
  public LogStarts(LogDirectories directories, EventLoop loop) {
    this.directories = directories;

    this.loop = loop;
  }

  /// [io.millrace.replication.partition.Deletions#onLogStartStored] tells when it is done. Does not
  /// wait.
  public synchronized void request(Partition partition) {
    LogDirectory directory = partition.hosted().directory();
    boolean idle = !waiting.containsKey(directory);
    waiting.computeIfAbsent(directory, _ -> new LinkedHashSet<>()).add(partition);
    if (idle) {
      directories.workers(directory).execute(() -> round(directory));
    }
  }

  private void round(LogDirectory directory) {
    // Each start is read before the file is written, which then has that offset or a higher one.
    Map<Partition, Long> starts = new LinkedHashMap<>();
    for (Partition partition : take(directory)) {
      if (partition.hosted().directory() == directory) {
        starts.put(partition, partition.logStartOffset());
      } else {
        request(partition);
      }
    }
    try {
      directories.of(directory).storeLogStarts();
      starts.forEach((partition, start) -> partition.deletions().onLogStartStored(start));
    } catch (IOException e) {
      directories.fail(directory, e);
      if (directory.isOnline()) {
        loop.schedule(RETRY_NANOS, () -> starts.keySet().forEach(this::request));
      }
    }
    synchronized (this) {
      if (!waiting.remove(directory, Set.of())) {
        directories.workers(directory).execute(() -> round(directory));
      }
    }
  }

  private synchronized Set<Partition> take(LogDirectory directory) {
    return Objects.requireNonNull(waiting.put(directory, new LinkedHashSet<>()));
  }
}
