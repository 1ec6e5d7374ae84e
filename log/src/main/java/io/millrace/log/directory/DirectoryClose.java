package io.millrace.log.directory;

import io.millrace.log.FlushTicket;
import io.millrace.log.hosted.LogDirectory;
import io.millrace.log.hosted.LogOwner;
import io.millrace.log.shutdown.CleanShutdown;
import io.millrace.runtime.World;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Closes all logs of a node, several at a time, then writes the checkpoints and the markers of a
/// clean shutdown: markers last, and only where every log could be closed. Used once.
final class DirectoryClose {

  private final World world;
  private final LogDirectoriesConfig config;
  private final LogDirectories owner;
  private final DirectoryCheckpoints checkpoints;

  private final Object guard = new Object();
  private final ArrayDeque<LogEntry> toClose;
  private int running;

  /// Directories with a log that could not be closed: the next start needs their journals.
  private final Set<LogDirectory> unclosed = new LinkedHashSet<>();

  private @Nullable IOException failure;

  DirectoryClose(
      World world,
      LogDirectoriesConfig config,
      LogDirectories owner,
      DirectoryCheckpoints checkpoints) {
    this.world = world;
    this.config = config;
    this.owner = owner;
    this.checkpoints = checkpoints;
    this.toClose = new ArrayDeque<>(owner.entries());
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
    for (LogEntry entry = next(); entry != null; entry = next()) {
      boolean closed = false;
      try {
        closed = close(entry);
      } catch (IOException e) {
        owner.fail(entry.hosted.directory(), e);
        note(e);
      }
      if (!closed) {
        synchronized (guard) {
          unclosed.add(entry.hosted.directory());
        }
      }
    }
    synchronized (guard) {
      if (--running > 0) {
        return;
      }
    }
    List<LogDirectory> online =
        owner.directories().stream().filter(LogDirectory::isOnline).toList();
    for (LogDirectory directory : online) {
      try {
        owner.journal(directory).close();
        if (!unclosed.contains(directory)) {
          owner.journal(directory).delete();
        }
        // The folders' own entries, which the logs have left to this.
        world.disk().syncDirectory(directory.path());
        checkpoints.write(directory);
        CleanShutdown.mark(world.disk(), directory.path(), brokerEpoch);
      } catch (IOException e) {
        note(e);
      }
    }
    done.accept(failure);
  }

  /// @return false where its owner let nobody in
  private static boolean close(LogEntry entry) throws IOException {
    synchronized (entry.upkeep) {
      @Nullable FlushTicket[] last = new FlushTicket[1];
      boolean[] begun = new boolean[1];
      guarded(
          entry,
          log -> {
            last[0] = log.beginClose(false);
            begun[0] = true;
          });
      FlushTicket taken = last[0];
      if (taken != null) {
        taken.run();
      }
      guarded(entry, log -> log.endClose(taken));
      return begun[0];
    }
  }

  private static void guarded(LogEntry entry, LogOwner.LogStep step) throws IOException {
    LogOwner guardian = entry.owner;
    if (guardian == null) {
      step.run(entry.hosted.log());
    } else {
      guardian.guarded(step);
    }
  }

  private @Nullable LogEntry next() {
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
