package io.millrace.trash.feature;

import io.millrace.directories.LogDirectories;
import io.millrace.log.hosted.LogDirectory;
import io.millrace.runtime.Disk;
import io.millrace.runtime.WorkerShare;
import io.millrace.runtime.Workers;
import io.millrace.spi.BrokerContext;
import io.millrace.trash.NoteFile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A [NoteFile] in the first online log directory, replaced on a worker after each change.
/// Thread-safe.
///
/// @param <T> the immutable state of one line
final class StateFile<T> {
  private static final Logger LOG =
      LoggerFactory.getLogger("io.millrace.server.feature.trash.StateFile");
  private final Disk disk;
  private final LogDirectories directories;
  private final Workers writer;
  private final String name;
  private final Supplier<List<T>> content;
  private final Function<T, Map<String, ?>> fields;
  private final AtomicBoolean dirty = new AtomicBoolean();
  private volatile boolean closed;

  /// The lines of the last write, so that only changed ones are encoded. Dropped when changes end.
  private volatile Map<T, byte[]> encoded = Collections.emptyMap();

  StateFile(
      BrokerContext broker,
      String name,
      Supplier<List<T>> content,
      Function<T, Map<String, ?>> fields) {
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
    this.fields = fields;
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
    } else {
      encoded = Collections.emptyMap();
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
      disk.replace(paths.getFirst(), encode());
    } catch (IOException e) {
      // The log directory reports its own failures.
      LOG.debug("{} is written later: {}", paths.getFirst(), e.getMessage());
      dirty.set(true);
    }
  }

  private byte[] encode() {
    var lines = new IdentityHashMap<T, byte[]>(encoded.size());
    var file = new ByteArrayOutputStream();
    for (T state : content.get()) {
      byte[] line =
          Objects.requireNonNullElseGet(
              encoded.get(state), () -> NoteFile.content(List.of(fields.apply(state))));
      lines.put(state, line);
      file.writeBytes(line);
    }
    encoded = lines;
    return file.toByteArray();
  }
}
