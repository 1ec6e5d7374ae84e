package io.millrace.log.directory;

import io.millrace.log.RetentionResult;
import io.millrace.log.hosted.LogDirectory;
import io.millrace.log.hosted.LogOwner;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.World;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// What log directories need done regularly: flushes that are due, a background flush so that
/// recovery stays short, checkpoints, retention. Timed on one loop, done on workers, each duty
/// never twice at a time.
final class DirectoryDuties {

  /// Topics with `flush.ms` are looked at this often, if not more often.
  private static final long MAX_FLUSH_LOOK_MS = 1_000;

  /// Kafka's `log.initial.task.delay.ms`: the node has better things to do when it starts.
  private static final long INITIAL_DELAY_MS = 30_000;

  private final World world;
  private final LogDirectoriesConfig config;
  private final LogDirectories owner;
  private final DirectoryCheckpoints checkpoints;
  private final FolderRemoval removal;
  private volatile boolean stopped;

  DirectoryDuties(
      World world,
      LogDirectoriesConfig config,
      LogDirectories owner,
      DirectoryCheckpoints checkpoints,
      FolderRemoval removal) {
    this.world = world;
    this.config = config;
    this.owner = owner;
    this.checkpoints = checkpoints;
    this.removal = removal;
  }

  void start(EventLoop loop) {
    removal.start(loop);
    long flushLookMs = Math.min(config.flushSchedulerIntervalMs(), MAX_FLUSH_LOOK_MS);
    every(loop, flushLookMs, this::flushDue);
    every(loop, config.backgroundFlushIntervalMs(), this::flushBehind);
    long checkpointMs =
        Math.min(config.checkpointIntervalMs(), config.startOffsetCheckpointIntervalMs());
    every(loop, checkpointMs, this::checkpoint);
    every(loop, config.highWatermarkCheckpointIntervalMs(), this::checkpointHighWatermarks);
    every(loop, config.producerExpirationCheckIntervalMs(), this::expireProducers);
    every(
        loop,
        SegmentAudit.INTERVAL_MS,
        done -> eachLog(entry -> SegmentAudit.run(entry, owner.scrubber()), done));
    long retentionMs = config.retentionCheckIntervalMs();
    every(loop, Math.min(INITIAL_DELAY_MS, retentionMs), retentionMs, this::retain);
  }

  void stop() {
    stopped = true;
  }

  boolean isStopped() {
    return stopped;
  }

  /// What is done on a worker, or on one after the other.
  @FunctionalInterface
  private interface Duty {
    /// @param done called when the last of it is
    void begin(Runnable done);
  }

  private void every(EventLoop loop, long ms, Duty duty) {
    every(loop, ms, ms, duty);
  }

  private void every(EventLoop loop, long firstMs, long thenMs, Duty duty) {
    Runnable again = () -> loop.execute(() -> every(loop, thenMs, thenMs, duty));
    loop.schedule(
        firstMs * 1_000_000L,
        () -> {
          if (!stopped) {
            world.workers().execute(() -> duty.begin(again));
          }
        });
  }

  /// A step for one log; an I/O error takes its directory offline.
  @FunctionalInterface
  interface Step {
    void on(LogEntry entry) throws IOException;
  }

  private void eachLog(Step step, Runnable then) {
    new LogRound<>(
            world.workers(), world.clock(), owner.entries(), entry -> onLog(step, entry), then)
        .run();
  }

  private void onLog(Step step, LogEntry entry) {
    if (!stopped) {
      try {
        step.on(entry);
      } catch (IOException e) {
        owner.fail(entry.hosted.directory(), e);
      }
    }
  }

  private void flushDue(Runnable done) {
    owner.directories().forEach(directory -> owner.backlog(directory).wake());
    long now = world.clock().wallMs();
    // One for all logs, which are asked in turn: this runs every second.
    boolean[] due = new boolean[2];
    LogOwner.LogStep look =
        log -> {
          due[0] =
              log.unflushedMessages() > 0 && now - log.lastFlushedMs() >= log.config().flushMs();
          due[1] = log.fullFlushDue();
        };
    Step flush =
        entry -> {
          LogOwner guardian = entry.owner;
          if (guardian == null) {
            return;
          }
          Arrays.fill(due, false);
          guardian.guarded(look);
          if (due[0] || due[1]) {
            FlushQueue.flush(entry, due[1]);
          }
        };
    eachLog(flush, done);
  }

  private void flushBehind(Runnable done) {
    Map<LogDirectory, List<LogEntry>> behind = new LinkedHashMap<>();
    Step look =
        entry -> {
          LogOwner guardian = entry.owner;
          if (guardian != null) {
            guardian.guarded(log -> {
              log.releaseIdleFiles();
              if (log.needsFullFlush()) {
                behind.computeIfAbsent(entry.hosted.directory(), _ -> new ArrayList<>()).add(entry);
              }
            });
          }
        };
    eachLog(look, () -> flushEach(owner.directories().iterator(), behind, done));
  }

  private void flushEach(
      Iterator<LogDirectory> directories, Map<LogDirectory, List<LogEntry>> behind, Runnable done) {
    if (!directories.hasNext()) {
      checkpoint(done);
      return;
    }
    LogDirectory directory = directories.next();
    Consumer<List<LogEntry>> next =
        _ -> {
          owner.journal(directory).onBackgroundFlush();
          flushEach(directories, behind, done);
        };
    new FlushRound(world, owner, directory, behind.getOrDefault(directory, List.of()), true, next)
        .run();
  }

  private void checkpoint(Runnable done) {
    eachDirectory(checkpoints::write, done);
  }

  private void checkpointHighWatermarks(Runnable done) {
    eachDirectory(checkpoints::writeHighWatermarks, done);
  }

  /// A step for one directory; an I/O error takes it offline.
  @FunctionalInterface
  private interface DirectoryStep {
    void on(LogDirectory directory) throws IOException;
  }

  private void eachDirectory(DirectoryStep step, Runnable then) {
    try {
      for (LogDirectory directory : owner.directories()) {
        if (directory.isOnline()) {
          try {
            step.on(directory);
          } catch (IOException e) {
            owner.fail(directory, e);
          }
        }
      }
    } finally {
      then.run();
    }
  }

  private void retain(Runnable done) {
    long now = world.clock().expiryMs();
    Step retention =
        entry -> {
          LogOwner guardian = entry.owner;
          if (guardian == null) {
            return;
          }
          guardian.guarded(log -> {
            RetentionResult result = log.applyRetention(now, guardian.retentionLimit());
            if (!result.files().isEmpty()) {
              removal.removeFiles(
                  entry.hosted.directory(), result.files(), log.config().fileDeleteDelayMs());
            }
          });
        };
    eachLog(retention, done);
  }

  private void expireProducers(Runnable done) {
    long now = world.clock().expiryMs();
    Step expiration =
        entry -> {
          LogOwner guardian = entry.owner;
          if (guardian != null) {
            guardian.guarded(log -> log.producers().removeExpired(now));
          }
        };
    eachLog(expiration, done);
  }
}
