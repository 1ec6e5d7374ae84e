package io.millrace.directories;

import io.millrace.log.hosted.LogDirectory;
import io.millrace.runtime.DiskFullException;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.ShortageException;
import io.millrace.runtime.WorkerShare;
import io.millrace.runtime.Workers;
import io.millrace.runtime.World;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Folders and files that are no longer part of any log: renamed at once, removed later, off every
/// guard, so that readers which still hold them can finish. What a crash leaves is removed at
/// start.
///
/// One worker at a time removes from a directory. A large topic would else keep all workers from
/// flushes and truncations, and the device from other syncs.
final class FolderRemoval {

  static final String DELETE_SUFFIX = "-delete";
  static final String STRAY_SUFFIX = "-stray";

  private static final Logger LOG =
      LoggerFactory.getLogger("io.millrace.log.directory.FolderRemoval");

  private final World world;
  private final Function<LogDirectory, Workers> workers;
  private final BiConsumer<LogDirectory, IOException> onFailure;
  private final BooleanSupplier closing;
  private final Object guard = new Object();
  private final List<Runnable> untilStarted = new ArrayList<>();
  private final Map<LogDirectory, WorkerShare> byDirectory = new LinkedHashMap<>();
  private final Map<Path, LogDirectory> delayed = new LinkedHashMap<>();
  private @Nullable EventLoop timerLoop;

  FolderRemoval(
      World world,
      Function<LogDirectory, Workers> workers,
      BiConsumer<LogDirectory, IOException> onFailure,
      BooleanSupplier closing) {
    this.closing = closing;
    this.world = world;
    this.workers = workers;
    this.onFailure = onFailure;
  }

  /// From now on there is a loop to time delays on.
  void start(EventLoop loop) {
    List<Runnable> waiting;
    synchronized (guard) {
      timerLoop = loop;
      waiting = List.copyOf(untilStarted);
      untilStarted.clear();
    }
    waiting.forEach(Runnable::run);
  }

  /// Renames the folder of a deleted partition, and removes it after the delay.
  void removeFolder(LogDirectory directory, Path folder, TopicPartition partition, long delayMs)
      throws IOException {
    removeFolders(directory, Map.of(folder, partition), delayMs);
  }

  /// The same for several folders, with one sync.
  void removeFolders(LogDirectory directory, Map<Path, TopicPartition> folders, long delayMs)
      throws IOException {
    List<Path> marked = new ArrayList<>();
    ShortageException shortage = null;
    for (var folder : folders.entrySet()) {
      try {
        marked.add(renameUnsynced(directory, folder.getKey(), folder.getValue(), DELETE_SUFFIX));
      } catch (ShortageException e) {
        shortage = e;
      }
    }
    world.disk().syncDirectory(directory.path());
    removeFiles(directory, marked, delayMs);
    if (shortage != null) {
      throw shortage;
    }
  }

  /// Frees a folder's space before it returns. A full disk may refuse even the rename. Nothing is
  /// synced, because the caller may hold a partition's guard.
  void removeAtOnce(LogDirectory directory, Path folder, TopicPartition partition)
      throws IOException {
    try {
      world.disk().deleteTree(renameUnsynced(directory, folder, partition, DELETE_SUFFIX));
    } catch (DiskFullException _) {
      world.disk().deleteTree(folder);
    }
  }

  /// Sets a folder aside that must not be opened, and returns its new path.
  ///
  /// @param reason follows the folder's name in the warning
  Path markStray(LogDirectory directory, Path folder, TopicPartition partition, String reason)
      throws IOException {
    Path marked = rename(directory, folder, partition, STRAY_SUFFIX);
    LOG.warn("{} {}: renamed to {}", folder, reason, marked);
    return marked;
  }

  private Path rename(LogDirectory directory, Path folder, TopicPartition partition, String suffix)
      throws IOException {
    Path marked = renameUnsynced(directory, folder, partition, suffix);
    world.disk().syncDirectory(directory.path());
    return marked;
  }

  private Path renameUnsynced(
      LogDirectory directory, Path folder, TopicPartition partition, String suffix)
      throws IOException {
    String name = DirectoryLoad.markedName(partition, world.entropy().uuid(), suffix);
    Path marked = directory.path().resolve(name);
    world.disk().rename(folder, marked);
    return marked;
  }

  /// Removes a folder or a file behind what is due already.
  void removeNow(LogDirectory directory, Path path) {
    WorkerShare removals;
    synchronized (guard) {
      removals =
          byDirectory.computeIfAbsent(directory, _ -> new WorkerShare(workers.apply(directory), 1));
    }
    removals.execute(() -> {
      try {
        world.disk().deleteGradually(path, closing);
      } catch (IOException e) {
        onFailure.accept(directory, e);
      }
    });
  }

  /// Removes renamed files after the delay.
  void removeFiles(LogDirectory directory, List<Path> files, long delayMs) {
    synchronized (guard) {
      files.forEach(file -> delayed.put(file, directory));
    }
    later(
        delayMs,
        () -> files.stream().filter(this::takeDelayed).forEach(file -> removeNow(directory, file)));
  }

  private boolean takeDelayed(Path path) {
    synchronized (guard) {
      return delayed.remove(path) != null;
    }
  }

  /// Ends the delay of a topic's folders and files.
  void expedite(LogDirectory directory, String topic) {
    delayedIn(directory).stream()
        .filter(path ->
            DirectoryLoad.mayBelongTo(
                directory.path().relativize(path).getName(0).toString(), topic))
        .filter(this::takeDelayed)
        .forEach(path -> removeNow(directory, path));
  }

  private List<Path> delayedIn(LogDirectory directory) {
    synchronized (guard) {
      return delayed.keySet().stream().filter(path -> delayed.get(path) == directory).toList();
    }
  }

  /// Removes what only waits for its delay. Blocks.
  ///
  /// @return whether there was anything
  boolean removeDelayed(LogDirectory directory) throws IOException {
    List<Path> paths = delayedIn(directory);
    for (Path path : paths) {
      if (takeDelayed(path)) {
        world.disk().deleteTree(path);
      }
    }
    return !paths.isEmpty();
  }

  private void later(long delayMs, Runnable step) {
    EventLoop loop;
    synchronized (guard) {
      loop = timerLoop;
      if (loop == null) {
        untilStarted.add(() -> later(delayMs, step));
        return;
      }
    }
    loop.schedule(TimeUnit.MILLISECONDS.toNanos(delayMs), step);
  }
}
