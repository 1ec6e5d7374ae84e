package io.millrace.directories;

import io.millrace.log.PartitionLog;
import io.millrace.log.RecordTimeCheck;
import io.millrace.log.RemovalListener;
import io.millrace.log.Retention;
import io.millrace.log.RetentionResult;
import io.millrace.log.budget.DirectorySpace;
import io.millrace.log.budget.ProducerBudget;
import io.millrace.log.hosted.BacklogAges;
import io.millrace.log.hosted.Impairment;
import io.millrace.log.hosted.LogDirectory;
import io.millrace.log.hosted.LogOwner;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.PeriodicTask;
import io.millrace.runtime.World;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// The periodic tasks of one log directory, on its own workers. Tasks that run every few seconds
/// visit only [ActiveLogs]. Those that depend on the passage of time visit all logs, every few
/// minutes.
final class DirectoryDuties {

  /// Topics with `flush.ms` are looked at this often, if not more often.
  private static final long MAX_FLUSH_LOOK_MS = 1_000;

  /// Kafka's `log.initial.task.delay.ms`: the node has better things to do when it starts.
  private static final long INITIAL_DELAY_MS = 30_000;

  private static final long SPACE_INTERVAL_MS = 1_000;
  private static final long LOW_SPACE_INTERVAL_MS = 200;
  private static final long LOW_SPACE_RETENTION_MS = 2_000;

  /// So many due flushes are left to a [FlushRound], which may need only one sync.
  private static final int BULK_FLUSH_LOGS = 64;

  /// Idle logs are audited in rotation: at least so many at a time, and all within five minutes.
  private static final int IDLE_AUDITS = 200;

  private static final int AUDITS_PER_ROTATION = 60;

  /// An idle directory skips so many periodic checkpoints in a row. The next repeats a failed
  /// write.
  private static final int MAX_SKIPPED_CHECKPOINTS = 4;

  /// The high watermarks are written so often even if unchanged: once a minute by default. Only a
  /// write shows that the disk of an idle directory has failed.
  private static final int ROUNDS_PER_REWRITE = 12;

  /// After so many steps of [RecordTimeCheck], retention visits all logs again.
  private static final int MAX_TIME_CHECKS = 256;

  private final World world;
  private final LogDirectories owner;
  private final LogDirectory directory;
  private final FolderRemoval removal;
  private final DirectorySpace space;
  private final FlushQueue flushes;
  private final ActiveLogs active = new ActiveLogs();
  private final Supplier<List<LogEntry>> changedSinceWatermarks = active.subscribe();
  private final Supplier<List<LogEntry>> changedSinceCheckpoint = active.subscribe();
  private final List<PeriodicTask> tasks = new ArrayList<>();
  private final PeriodicTask dueFlush;
  private final BackgroundFlush rounds;
  private final PeriodicTask backgroundFlush;
  private final PeriodicTask retention;
  private final PeriodicTask measurement;
  private List<LogEntry> rotation = List.of();
  private int audited;
  private int skippedCheckpoints;
  private long watermarkRounds;

  DirectoryDuties(
      World world,
      LogDirectoriesConfig config,
      LogDirectories owner,
      LogDirectory directory,
      FolderRemoval removal,
      FlushQueue flushes) {
    this.world = world;
    this.owner = owner;
    this.directory = directory;
    this.removal = removal;
    this.flushes = flushes;
    space = new DirectorySpace(directory.path(), config.budgets());
    measurement =
        every(
            () -> space.isLow() ? LOW_SPACE_INTERVAL_MS : SPACE_INTERVAL_MS,
            done -> onDirectory(this::measureSpace, done));
    space.onOutdated(measurement::runSoon);
    dueFlush =
        every(() -> Math.min(config.flushSchedulerIntervalMs(), MAX_FLUSH_LOOK_MS), this::flushDue);
    rounds =
        new BackgroundFlush(
            world,
            owner,
            directory,
            config.backgroundFlushIntervalMs(),
            active,
            this::each,
            this::checkpoint);
    backgroundFlush = every(rounds::delayMs, rounds::runSlot);
    long retentionMs = config.retentionCheckIntervalMs();
    retention =
        every(
            () -> space.isLow() ? Math.min(retentionMs, LOW_SPACE_RETENTION_MS) : retentionMs,
            this::retain);
    every(
        () -> Math.min(config.checkpointIntervalMs(), config.startOffsetCheckpointIntervalMs()),
        this::checkpointIfChanged);
    every(
        config::highWatermarkCheckpointIntervalMs,
        done -> onDirectory(this::checkpointHighWatermarks, done));
    every(config::producerExpirationCheckIntervalMs, this::expireProducers);
    every(() -> ProducerBudget.SWEEP_INTERVAL_MS, this::sweepProducers);
    every(() -> SegmentAudit.INTERVAL_MS, this::audit);
  }

  private PeriodicTask every(LongSupplier intervalMs, PeriodicTask.Body body) {
    tasks.add(new PeriodicTask(owner.workers(directory), world.clock(), intervalMs, body));
    return tasks.getLast();
  }

  void start(EventLoop loop) {
    tasks.forEach(task -> task.start(loop, task == retention ? INITIAL_DELAY_MS : Long.MAX_VALUE));
    measurement.runSoon();
  }

  void stop() {
    tasks.forEach(PeriodicTask::stop);
  }

  ActiveLogs active() {
    return active;
  }

  DirectorySpace space() {
    return space;
  }

  BacklogAges backlogAges() {
    return new BacklogAges(
        Math.max(
            flushes.backlogNanos(),
            Math.max(dueFlush.backlogNanos(), backgroundFlush.backlogNanos())),
        retention.backlogNanos(),
        owner.compactor().backlogNanos(directory),
        owner.scrubber().progress(directory).ageNanos());
  }

  /// A step for one log; an I/O error takes its directory offline.
  @FunctionalInterface
  interface Step {
    void on(LogEntry entry) throws IOException;
  }

  private void each(Iterable<LogEntry> logs, Step step, Runnable then) {
    new LogRound<>(owner.workers(directory), world.clock(), logs, entry -> onLog(step, entry), then)
        .run();
  }

  private void eachLog(Step step, Runnable then) {
    each(owner.entriesIn(directory), step, then);
  }

  private void onLog(Step step, LogEntry entry) {
    if (owner.entry(entry.hosted.partition()) != entry) {
      active.remove(entry);
    } else if (entry.owner != null) {
      onDirectory(() -> step.on(entry), () -> {});
    }
  }

  private void onDirectory(LogDirectories.DiskStep step, Runnable then) {
    try {
      if (directory.isOnline() && !owner.isClosing()) {
        step.run();
      }
    } catch (IOException e) {
      owner.fail(directory, e);
    } finally {
      then.run();
    }
  }

  private void measureSpace() throws IOException {
    boolean wasLow = space.isLow();
    if (wasLow) {
      removal.removeDelayed(directory);
    }
    owner.trash().reclaim(directory, space.lowBytes());
    space.measure(world.disk(), world.clock().nanos(), owner.trash().reclaimableBytes(directory));
    directory.setImpaired(Impairment.FULL, space.needsHandover());
    directory.setImpaired(Impairment.EXHAUSTED, space.isExhausted());
    if (space.isLow() && !wasLow) {
      retention.runSoon();
    }
  }

  private void flushDue(Runnable done) {
    owner.of(directory).backlog().wake();
    long now = world.clock().wallMs();
    List<LogEntry> full = new ArrayList<>();
    Step check =
        entry ->
            entry.guarded(log -> {
              if (log.flusher().unflushedMessages() > 0
                  && now - log.flusher().lastFlushedMs() >= log.config().flushMs()) {
                flushes.request(entry.hosted.partition());
              }
              if (log.flusher().fullFlushDue()) {
                full.add(entry);
              }
            });
    each(
        active.list(),
        check,
        () -> {
          if (full.size() < BULK_FLUSH_LOGS) {
            each(full, entry -> FlushQueue.flush(entry, true), done);
          } else {
            rounds.requestRound();
            backgroundFlush.runSoon();
            done.run();
          }
        });
  }

  private void checkpointIfChanged(Runnable done) {
    if (changedSinceCheckpoint.get().isEmpty() && skippedCheckpoints++ < MAX_SKIPPED_CHECKPOINTS) {
      done.run();
    } else {
      skippedCheckpoints = 0;
      checkpoint(done);
    }
  }

  private void checkpoint(Runnable done) {
    onDirectory(() -> owner.checkpoints(directory).write(), done);
  }

  private void checkpointHighWatermarks() throws IOException {
    if (!changedSinceWatermarks.get().isEmpty()) {
      owner.checkpoints(directory).writeHighWatermarks();
    }
    if (++watermarkRounds % ROUNDS_PER_REWRITE == 0) {
      owner.checkpoints(directory).rewriteHighWatermarks();
    }
  }

  private void audit(Runnable done) {
    if (audited == rotation.size()) {
      rotation = owner.entriesIn(directory);
      audited = 0;
    }
    int from = audited;
    audited =
        Math.min(
            rotation.size(), from + Math.max(IDLE_AUDITS, rotation.size() / AUDITS_PER_ROTATION));
    Set<LogEntry> logs = new LinkedHashSet<>(active.list());
    logs.addAll(rotation.subList(from, audited));
    each(logs, entry -> SegmentAudit.run(world.disk(), entry, owner.scrubber()), done);
  }

  private void retain(Runnable done) {
    long now = world.clock().expiryMs();
    List<LogEntry> unverified = new ArrayList<>();
    eachLog(entry -> retain(entry, now, unverified), () -> checkTimes(unverified, now, 0, done));
  }

  /// @param unverified gets the log if its retention waits for a [RecordTimeCheck]
  private void retain(LogEntry entry, long now, List<LogEntry> unverified) throws IOException {
    LogOwner guardian = entry.owner;
    if (guardian == null) {
      return;
    }
    Long postponedEnd =
        guardian.compute(log -> {
          if (space.isLow()
              || log.removal().listener().erasesTrimmed()
              || log.futureSegment() != null) {
            log.rollIfTrimmed();
          }
          long limit = guardian.retentionLimit();
          long verified = log.retention(now, limit).verifiedLimit();
          if (verified < limit) {
            unverified.add(entry);
          }
          long end = log.retention(now, verified).begin();
          if (end < 0) {
            removeFiles(entry, log, log.retention(now, verified).apply());
          }
          return end;
        });
    if (postponedEnd != null && postponedEnd >= 0) {
      entry.writeSnapshots();
      finishRetention(entry, guardian, now, postponedEnd);
    }
  }

  /// A log that syncs before it acknowledges keeps its trash and its next offset in a power
  /// failure.
  private void finishRetention(LogEntry entry, LogOwner guardian, long now, long end)
      throws IOException {
    record Announced(Retention.Announcement deletion, RemovalListener listener) {}
    Announced announced =
        guardian.compute(log -> {
          Retention retention = log.retention(now, postponedLimit(guardian, log, now, end));
          if (!retention.needsAnnouncement(end)) {
            removeFiles(entry, log, retention.apply());
            return null;
          }
          return new Announced(retention.announce(), log.removal().listener());
        });
    if (announced != null) {
      Retention.Announcement deletion = announced.deletion();
      announced.listener().sync();
      if (deletion.needsFlush()) {
        FlushQueue.flush(entry, true);
      }
      guardian.guarded(log ->
          removeFiles(
              entry, log, log.retention(now, guardian.retentionLimit()).complete(deletion)));
    }
  }

  /// The log may have been truncated or reconfigured meanwhile.
  private static long postponedLimit(LogOwner guardian, PartitionLog log, long now, long end)
      throws IOException {
    return log.retention(now, Math.min(end, guardian.retentionLimit())).verifiedLimit();
  }

  private void removeFiles(LogEntry entry, PartitionLog log, RetentionResult result) {
    if (!result.files().isEmpty()) {
      removal.removeFiles(
          entry.hosted.directory(), result.files(), log.config().fileDeleteDelayMs());
    }
  }

  private void checkTimes(List<LogEntry> logs, long now, int steps, Runnable done) {
    if (logs.isEmpty() || steps >= MAX_TIME_CHECKS) {
      if (!logs.isEmpty()) {
        retention.runSoon();
      }
      done.run();
      return;
    }
    List<LogEntry> unverified = new ArrayList<>();
    Step step =
        entry -> {
          checkTimes(entry, now);
          retain(entry, now, unverified);
        };
    Runnable next = () -> checkTimes(unverified, now, steps + logs.size(), done);
    owner.workers(directory).execute(() -> each(logs, step, next));
  }

  private static void checkTimes(LogEntry entry, long now) throws IOException {
    LogOwner guardian = entry.owner;
    if (guardian != null
        && guardian.compute(
                log -> log.retention(now, guardian.retentionLimit()).beginRecordTimeCheck())
            instanceof RecordTimeCheck check) {
      check.run();
      entry.guarded(_ -> check.finish());
    }
  }

  private void expireProducers(Runnable done) {
    long now = world.clock().expiryMs();
    eachLog(entry -> entry.guarded(log -> log.producers().removeExpired(now)), done);
  }

  private void sweepProducers(Runnable done) {
    ProducerBudget budget = owner.producerBudget();
    boolean expire = budget.needsExpiry();
    each(
        budget.needsSweep() ? owner.entriesIn(directory) : List.of(),
        entry -> entry.guarded(log -> log.producers().sweep(expire, entry.highWatermark())),
        done);
  }
}
