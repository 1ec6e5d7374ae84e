package io.millrace.trash.feature;

import io.millrace.directories.LogDirectories;
import io.millrace.log.hosted.LogDirectory;
import io.millrace.runtime.Disk;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.WorkerShare;
import io.millrace.runtime.Workers;
import io.millrace.spi.BrokerContext;
import io.millrace.spi.management.Deadlines;
import io.millrace.trash.NoteFile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A [NoteFile] in the first online log directory, replaced on a worker after each change. The
/// changes that arrive during a write share the next one. Thread-safe.
///
/// @param <T> the immutable state of one line
final class StateFile<T> {
  private static final Logger LOG =
      LoggerFactory.getLogger("io.millrace.server.feature.trash.StateFile");

  /// Below the timeout of the calls between brokers.
  private static final int SYNC_TIMEOUT_MS = 5_000;

  private final EventLoop loop;
  private final Disk disk;
  private final LogDirectories directories;
  private final Workers writer;
  private final String name;
  private final Supplier<List<T>> content;
  private final Function<T, Map<String, ?>> fields;
  private volatile boolean dirty;
  private volatile boolean closed;

  /// The end of the last write that has begun, and of the following one.
  private CompletableFuture<Void> lastWrite = CompletableFuture.completedFuture(null);

  private CompletableFuture<Void> nextWrite = new CompletableFuture<>();

  /// The lines of the last write, so that only changed ones are encoded. Dropped when changes end.
  private volatile Map<T, byte[]> encoded = Collections.emptyMap();

  StateFile(
      BrokerContext broker,
      String name,
      Supplier<List<T>> content,
      Function<T, Map<String, ?>> fields) {
    this.loop = broker.dutyLoop();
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

  synchronized void onChange() {
    dirty = true;
  }

  /// Starts to write the changes, if there are any.
  void flush() {
    if (!closed && dirty) {
      writer.execute(this::write);
    } else {
      encoded = Collections.emptyMap();
    }
  }

  /// Completes when the earlier changes are durable. It also completes, and never fails, if the
  /// write fails or takes too long: a deletion must work on a full or hanging disk.
  CompletableFuture<Void> sync() {
    CompletableFuture<Void> written;
    synchronized (this) {
      written = dirty ? nextWrite : lastWrite;
    }
    if (written.state() == Future.State.SUCCESS) {
      return written;
    }
    flush();
    return Deadlines.run(loop, SYNC_TIMEOUT_MS, () -> written)
        .exceptionally(failure -> {
          LOG.warn(
              "A power failure may undo the last change of {}: {}", name, failure.getMessage());
          return null;
        });
  }

  void close() {
    flush();
    closed = true;
  }

  private void write() {
    CompletableFuture<Void> written;
    synchronized (this) {
      if (!dirty) {
        return;
      }
      dirty = false;
      written = nextWrite;
      lastWrite = written;
      nextWrite = new CompletableFuture<>();
    }
    try {
      Path path =
          paths().stream()
              .findFirst()
              .orElseThrow(() -> new IOException("no log directory is online"));
      disk.replace(path, encode());
      loop.execute(() -> written.complete(null));
    } catch (IOException e) {
      // The log directory reports its own failures.
      LOG.debug("{} is written later: {}", name, e.getMessage());
      onChange();
      loop.execute(() -> written.completeExceptionally(e));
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
