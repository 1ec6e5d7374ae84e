package io.millrace.directories;

import io.millrace.log.VolumeFlush;
import io.millrace.log.hosted.LogDirectory;
import io.millrace.runtime.Volume;
import io.millrace.runtime.World;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Flushes logs of one directory, on one worker at a time. Used once.
///
/// Many logs share one or two syncs of their volume ([VolumeFlush]). Few are flushed one by one,
/// and so is every log that the volume's sync has not served.
final class FlushRound {

  private static final int MOST_PASSES = 4;

  private final World world;
  private final LogDirectories owner;
  private final LogDirectory directory;
  private final Predicate<LogEntry> full;
  private final Consumer<List<LogEntry>> done;
  private final Set<LogEntry> left;
  private final Map<LogEntry, VolumeFlush> shared = new LinkedHashMap<>();

  /// @param full selects the logs that get a full flush
  /// @param done gets the logs that are neither flushed nor gone
  FlushRound(
      World world,
      LogDirectories owner,
      LogDirectory directory,
      Collection<LogEntry> logs,
      Predicate<LogEntry> full,
      Consumer<List<LogEntry>> done) {
    this.world = world;
    this.owner = owner;
    this.directory = directory;
    this.left = new LinkedHashSet<>(logs);
    this.full = full;
    this.done = done;
  }

  /// The syncs that the flushes of so many logs need: a segment and its two indexes, or a segment,
  /// its claim and its folder.
  static int files(int logs) {
    return 3 * logs;
  }

  static boolean canShareSync(World world, LogDirectory directory, int logs) {
    return world.disk().volumeToSync(directory.path(), files(logs)) != null;
  }

  /// On a worker.
  ///
  /// @param files the number of syncs that a sync of the volume would save
  void run(int files) {
    Volume volume = left.isEmpty() ? null : world.disk().volumeToSync(directory.path(), files);
    if (volume == null) {
      flushOneByOne();
    } else {
      writeBack(left, MOST_PASSES, () -> flushTogether(volume));
    }
  }

  /// Hands large appends to the device piece by piece, and then those that came meanwhile. The
  /// volume's sync would hand over all at once, and the journal's syncs would wait behind them.
  private void writeBack(Set<LogEntry> logs, int passes, Runnable then) {
    Set<LogEntry> busy = new LinkedHashSet<>();
    each(
        logs,
        entry -> {
          if (entry.writeBack() > 0) {
            busy.add(entry);
          }
        },
        () -> {
          if (passes > 1 && !busy.isEmpty()) {
            writeBack(busy, passes - 1, then);
          } else {
            then.run();
          }
        });
  }

  private void flushTogether(Volume volume) {
    Runnable complete = () -> syncThen(volume, this::complete, this::flushOneByOne);
    each(
        left,
        entry -> prepare(entry, volume),
        () -> {
          if (shared.values().stream().anyMatch(VolumeFlush::publishes)) {
            syncThen(volume, this::publish, complete);
          } else {
            complete.run();
          }
        });
  }

  private void syncThen(Volume volume, DirectoryDuties.Step step, Runnable then) {
    if (!volume.sync()) {
      shared.clear();
    }
    each(shared.keySet(), step, then);
  }

  private void prepare(LogEntry entry, Volume volume) throws IOException {
    if (entry.owner != null && volume.holds(entry.hosted.log().dir())) {
      entry.owner.guarded(log ->
          shared.put(
              entry, log.flusher().prepareVolumeFlush(full.test(entry), entry.journal.claimIds())));
      VolumeFlush flush = shared.get(entry);
      if (flush != null) {
        flush.write();
      }
    }
  }

  private void publish(LogEntry entry) throws IOException {
    VolumeFlush flush = Objects.requireNonNull(shared.get(entry));
    if (Objects.requireNonNull(entry.owner).test(_ -> flush.isCurrent())) {
      flush.publish();
    } else {
      shared.remove(entry);
    }
  }

  private void complete(LogEntry entry) throws IOException {
    VolumeFlush flush = Objects.requireNonNull(shared.get(entry));
    flush.deleteSuperseded();
    Objects.requireNonNull(entry.owner)
        .makeDurable(_ -> {
          if (flush.isCurrent()) {
            flush.complete();
            left.remove(entry);
          }
        });
    if (left.contains(entry)) {
      flush.discard();
    }
  }

  private void flushOneByOne() {
    syncNewFolders(() -> each(left, this::flush, () -> done.accept(List.copyOf(left))));
  }

  /// One sync of the directory makes the entries of all new folders durable. The logs of this round
  /// were created before it.
  private void syncNewFolders(Runnable then) {
    if (left.size() < 2) {
      then.run();
      return;
    }
    boolean[] synced = new boolean[1];
    each(
        left,
        entry -> {
          boolean[] isNew = new boolean[1];
          entry.guarded(log -> isNew[0] = log.flusher().hasUnsyncedFolderEntry());
          if (isNew[0]) {
            if (!synced[0]) {
              world.disk().syncDirectory(directory.path());
              synced[0] = true;
            }
            entry.guarded(log -> log.flusher().onFolderEntrySynced());
          }
        },
        then);
  }

  private void flush(LogEntry entry) throws IOException {
    if (FlushQueue.flush(entry, full.test(entry))) {
      left.remove(entry);
    }
  }

  /// Logs that are being flushed come last. Otherwise the round would wait at each of them, and end
  /// no earlier than the single flushes.
  private void each(Set<LogEntry> logs, DirectoryDuties.Step step, Runnable then) {
    List<LogEntry> busy = new ArrayList<>();
    visit(
        List.copyOf(logs),
        entry -> {
          if (entry.flushing) {
            busy.add(entry);
          } else {
            onLog(step, entry);
          }
        },
        () -> visit(busy, entry -> onLog(step, entry), then));
  }

  private void visit(List<LogEntry> logs, Consumer<LogEntry> step, Runnable then) {
    new LogRound<>(owner.workers(directory), world.clock(), logs, step, then).run();
  }

  private void onLog(DirectoryDuties.Step step, LogEntry entry) {
    try {
      boolean there =
          entry.maintain(() -> {
            if (directory.isOnline() && !owner.isClosing()) {
              step.on(entry);
            }
          });
      if (!there) {
        left.remove(entry);
      }
    } catch (IOException e) {
      shared.remove(entry);
      owner.fail(directory, e);
    }
  }
}
