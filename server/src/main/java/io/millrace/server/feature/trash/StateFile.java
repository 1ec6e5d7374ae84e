package io.millrace.server.feature.trash;

import io.millrace.log.directory.LogDirectories;
import io.millrace.log.hosted.LogDirectory;
import io.millrace.log.trash.NoteFile;
import io.millrace.runtime.Disk;
import io.millrace.runtime.WorkerShare;
import io.millrace.runtime.Workers;
import io.millrace.server.feature.BrokerContext;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A [NoteFile] in the first online log directory, replaced on a worker after each change.
/// Thread-safe.
final class StateFile {
  private static final Logger LOG = LoggerFactory.getLogger(StateFile.class);
  private final Disk disk;
  private final LogDirectories directories;
  private final Workers writer;
  private final String name;
  private final Supplier<List<Map<String, ?>>> content;
  private final AtomicBoolean dirty = new AtomicBoolean();
  private volatile boolean closed;

  StateFile(BrokerContext broker, String name, Supplier<List<Map<String, ?>>> content) {
    this.disk = broker.world().disk();
    this.directories = broker.partitions().directories();
    this.writer =
        new WorkerShare(
            job ->
                online()
                    .findFirst()
                    .map(directories::workers)
                    .orElse(broker.world().workers())
                    .execute(job),
            1);
    this.name = name;
    this.content = content;
  }

  private Stream<LogDirectory> online() {
    return directories.directories().stream().filter(LogDirectory::isOnline);
  }

  private List<Path> paths() {
    return online().map(directory -> directory.path().resolve(name)).toList();
  }

  /// Blocks.
  List<NoteFile.Line> read() {
    for (Path path : paths()) {
      try {
        if (disk.exists(path)) {
          return NoteFile.read(disk, path);
        }
      } catch (IOException e) {
        LOG.warn("{} cannot be read: {}", path, e.getMessage());
      }
    }
    return List.of();
  }

  void onChange() {
    dirty.set(true);
  }

  /// Starts to write the changes, if there are any.
  void flush() {
    if (!closed && dirty.get()) {
      writer.execute(this::write);
    }
  }

  void close() {
    flush();
    closed = true;
  }

  private void write() {
    List<Path> paths = paths();
    if (paths.isEmpty() || !dirty.getAndSet(false)) {
      return;
    }
    try {
      disk.replace(paths.getFirst(), NoteFile.content(content.get()));
    } catch (IOException e) {
      // The log directory reports its own failures.
      LOG.debug("{} is written later: {}", paths.getFirst(), e.getMessage());
      dirty.set(true);
    }
  }
}
