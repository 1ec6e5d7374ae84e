package io.millrace.directories;

import io.millrace.log.PartitionLog;
import io.millrace.log.hosted.LogDirectory;
import io.millrace.runtime.DiskFile;
import io.millrace.runtime.World;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Syncs the records of each written log of a directory once per *round*, which bounds the loss
/// after a power failure.
///
/// A round has [#SLOTS] slots, and each log has a fixed one, so that the syncs do not come in a
/// burst. A sync of the volume is such a burst, during which appends wait for locked pages. So it
/// is used only if a single slot has enough logs for one, or if the device is too slow for single
/// syncs. All logs then use the last slot, as a few logs do.
///
/// Recovery rebuilds indexes and producer state from the records. So a log gets a full flush only
/// in every [#ROUNDS_PER_FULL_FLUSH]th round, or when it exceeds its share of
/// [#MAX_DEFERRED_BYTES]. Used by one worker at a time.
final class BackgroundFlush {

  private static final int SLOTS = 10;
  private static final int ROUNDS_PER_FULL_FLUSH = 6;
  private static final int MIN_SPREAD_LOGS = 8;
  private static final int SLOW_DEVICE_ROUNDS = 6;

  /// Limits the synced bytes that await a full flush, and also those that await a checkpoint.
  /// Recovery reads both again.
  private static final long MAX_DEFERRED_BYTES = 32L << 20;

  /// Runs a step for each log, on the directory's workers.
  @FunctionalInterface
  interface Visitor {
    void each(Iterable<LogEntry> logs, DirectoryDuties.Step step, Runnable then);
  }

  private final World world;
  private final LogDirectories owner;
  private final LogDirectory directory;
  private final long slotMs;
  private final ActiveLogs active;
  private final Visitor visitor;
  private final Consumer<Runnable> checkpoint;

  /// The logs that have needed a flush in this round.
  private final Set<LogEntry> written = new LinkedHashSet<>();

  private volatile boolean roundRequested;
  private long round;
  private int slot;
  private boolean spread;

  /// Whether this round is spread although its logs could share a sync of the volume.
  private boolean avoidsVolumeSync;

  private long slowUntilRound;
  private volatile long lastSlotMs;
  private long uncheckpointedBytes;

  BackgroundFlush(
      World world,
      LogDirectories owner,
      LogDirectory directory,
      long roundMs,
      ActiveLogs active,
      Visitor visitor,
      Consumer<Runnable> checkpoint) {
    this.world = world;
    this.owner = owner;
    this.directory = directory;
    this.slotMs = roundMs / SLOTS;
    this.active = active;
    this.visitor = visitor;
    this.checkpoint = checkpoint;
  }

  /// Makes the next slot flush all logs, and end the round. Any thread.
  void requestRound() {
    roundRequested = true;
  }

  /// The time until the next slot. Slots begin at a fixed rate, unless one takes longer than that.
  long delayMs() {
    return Math.max(0, slotMs - lastSlotMs);
  }

  /// Runs the next slot. On a worker.
  void runSlot(Runnable done) {
    long startNanos = world.clock().nanos();
    boolean mayFallBack = avoidsVolumeSync && !roundRequested;
    flushSlot(() -> {
      lastSlotMs = TimeUnit.NANOSECONDS.toMillis(world.clock().nanos() - startNanos);
      if (mayFallBack && lastSlotMs > slotMs / 2) {
        slowUntilRound = round + SLOW_DEVICE_ROUNDS;
        requestRound();
      }
      done.run();
    });
  }

  private void flushSlot(Runnable done) {
    if (roundRequested) {
      roundRequested = false;
      spread = false;
      slot = SLOTS - 1;
    }
    if (slot == SLOTS - 1) {
      endRound(done);
    } else if (spread) {
      Slot current = new Slot();
      List<LogEntry> due = active.list().stream().filter(this::isInSlot).toList();
      slot++;
      visitor.each(
          due,
          entry -> entry.guarded(log -> current.add(entry, log)),
          () -> current.flush(() -> checkpointIf(uncheckpointedBytes > MAX_DEFERRED_BYTES, done)));
    } else {
      slot++;
      done.run();
    }
  }

  private void endRound(Runnable done) {
    Slot last = new Slot();
    List<LogEntry> logs = active.list();
    visitor.each(
        logs,
        entry -> {
          List<DiskFile> idle = new ArrayList<>();
          entry.guarded(log -> {
            log.releaseIdleFiles(idle);
            last.add(entry, log);
            retireIfIdle(entry, log);
          });
          idle.forEach(DiskFile::release);
        },
        () -> {
          boolean many = written.size() >= MIN_SPREAD_LOGS;
          boolean canShareSync = many && canShareSync(written.size());
          avoidsVolumeSync =
              canShareSync
                  && round >= slowUntilRound
                  && !canShareSync(Math.ceilDiv(written.size(), SLOTS));
          boolean spreadsNext = many && (!canShareSync || avoidsVolumeSync);
          // A change of mode flushes all logs, or some would wait for longer than a round.
          if (spread && spreadsNext) {
            last.logs.keySet().removeIf(entry -> !isInSlot(entry));
          }
          spread = spreadsNext;
          written.clear();
          slot = 0;
          round++;
          last.flush(() -> {
            owner.of(directory).journal.onBackgroundFlush();
            checkpointIf(!logs.isEmpty(), done);
          });
        });
  }

  private boolean canShareSync(int logs) {
    return FlushRound.canShareSync(world, directory, logs);
  }

  private boolean isInSlot(LogEntry entry) {
    return Math.floorMod(entry.hosted.partition().hashCode(), SLOTS) == slot;
  }

  private void retireIfIdle(LogEntry entry, PartitionLog log) {
    if (log == entry.hosted.log() && log.isIdle() && entry.highWatermark() >= log.logEndOffset()) {
      log.usage().markIdle();
      active.remove(entry);
    }
  }

  private void checkpointIf(boolean due, Runnable done) {
    if (due) {
      uncheckpointedBytes = 0;
      checkpoint.accept(done);
    } else {
      done.run();
    }
  }

  /// The flushes of one slot.
  private final class Slot {
    private final long maxDeferredBytes = MAX_DEFERRED_BYTES / Math.max(1, active.size());

    private final Map<LogEntry, Flush> logs = new LinkedHashMap<>();

    /// Under the log's guard.
    void add(LogEntry entry, PartitionLog log) {
      boolean full =
          log.flusher().fullFlushDue()
              || (log.flusher().needsFullFlush()
                  && (!log.flusher().canDeferFullFlush()
                      || log.flusher().bytesSinceFullFlush() > maxDeferredBytes
                      || isFullRound(entry)));
      // The journal's trim syncs the segments of its entries.
      if (full || log.durableEnd() < log.logEndOffset()) {
        logs.put(entry, new Flush(full, full ? log.flusher().bytesSinceFullFlush() : 0));
        written.add(entry);
      }
    }

    private boolean isFullRound(LogEntry entry) {
      return Math.floorMod(entry.hosted.partition().hashCode() + round, ROUNDS_PER_FULL_FLUSH) == 0;
    }

    void flush(Runnable then) {
      uncheckpointedBytes += logs.values().stream().mapToLong(Flush::indexedBytes).sum();
      new FlushRound(
              world,
              owner,
              directory,
              logs.keySet(),
              entry -> Objects.requireNonNull(logs.get(entry)).full(),
              _ -> then.run())
          .run(FlushRound.files(logs.size()));
    }
  }

  private record Flush(boolean full, long indexedBytes) {}
}
