package io.millrace.directories;

import io.millrace.log.hosted.LogDirectory;
import io.millrace.log.shutdown.CleanShutdown;
import io.millrace.runtime.Volume;
import io.millrace.runtime.World;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Closes all logs of a node, several at a time, then writes the checkpoints and the markers of a
/// clean shutdown: markers last, and only where every log could be closed. Used once.
final class DirectoryClose {

  /// So many logs share one sync of their volume. Each needs five syncs of its own otherwise.
  private static final int BATCH_LOGS = 1024;

  private record Batch(LogDirectory directory, List<LogEntry> logs) {}

  private final World world;
  private final LogDirectoriesConfig config;
  private final LogDirectories owner;

  private final Object guard = new Object();
  private final ArrayDeque<Batch> toClose;
  private int running;

  /// Directories with a log that could not be closed: the next start needs their journals.
  private final Set<LogDirectory> unclosed = new LinkedHashSet<>();

  private @Nullable IOException failure;

  DirectoryClose(World world, LogDirectoriesConfig config, LogDirectories owner) {
    this.world = world;
    this.config = config;
    this.owner = owner;
    this.toClose = new ArrayDeque<>(batches());
  }

  /// Logs that sync their own files go one by one, so that all workers have some.
  private List<Batch> batches() {
    List<Batch> batches = new ArrayList<>();
    for (LogDirectory directory : owner.directories()) {
      List<LogEntry> logs = owner.entriesIn(directory);
      int size = volume(directory, logs.size()) == null ? 1 : BATCH_LOGS;
      for (int from = 0; from < logs.size(); from += size) {
        batches.add(new Batch(directory, logs.subList(from, Math.min(from + size, logs.size()))));
      }
    }
    return batches;
  }

  private @Nullable Volume volume(LogDirectory directory, int logs) {
    return directory.isOnline() ? world.disk().volumeToSync(directory.path(), logs) : null;
  }

  void run(long brokerEpoch, Consumer<@Nullable IOException> done) {
    int runners = Math.max(1, config.recoveryThreadsPerDir() * config.logDirs().size());
    synchronized (guard) {
      running = runners;
    }
    for (int i = 0; i < runners; i++) {
      world.workers().execute(() -> drain(brokerEpoch, done));
    }
  }

  private void drain(long brokerEpoch, Consumer<@Nullable IOException> done) {
    for (Batch batch = next(); batch != null; batch = next()) {
      close(batch.directory(), batch.logs().stream().map(LogClose::new).toList());
    }
    synchronized (guard) {
      if (--running > 0) {
        return;
      }
    }
    owner.inventory().close();
    List<LogDirectory> online =
        owner.directories().stream().filter(LogDirectory::isOnline).toList();
    for (LogDirectory directory : online) {
      try {
        owner.of(directory).journal.close();
        if (!unclosed.contains(directory)) {
          owner.of(directory).journal.delete();
        }
        // The folders' own entries, which the logs have left to this.
        world.disk().syncDirectory(directory.path());
        owner.checkpoints(directory).write();
        owner.compactor().storeProgress(directory);
        CleanShutdown.mark(world.disk(), directory.path(), brokerEpoch);
      } catch (IOException e) {
        note(e);
      }
    }
    done.accept(failure);
  }

  private void close(LogDirectory directory, List<LogClose> logs) {
    logs.forEach(log -> attempt(directory, log::begin));
    Volume volume = volume(directory, (int) logs.stream().filter(LogClose::needsSync).count());
    Volume synced = volume != null && volume.sync() ? volume : null;
    logs.forEach(log -> attempt(directory, () -> log.end(synced)));
    // The epochs must be current, and a claim that outlives the journal would look like a loss.
    boolean published =
        synced == null || logs.stream().noneMatch(LogClose::publishes) || synced.sync();
    if (!published || !logs.stream().allMatch(LogClose::isClosed)) {
      synchronized (guard) {
        unclosed.add(directory);
      }
    }
  }

  private void attempt(LogDirectory directory, LogDirectories.DiskStep step) {
    try {
      step.run();
    } catch (IOException e) {
      owner.fail(directory, e);
      note(e);
    }
  }

  private @Nullable Batch next() {
    synchronized (guard) {
      return toClose.poll();
    }
  }

  private void note(IOException e) {
    synchronized (guard) {
      failure = e;
    }
  }
}
