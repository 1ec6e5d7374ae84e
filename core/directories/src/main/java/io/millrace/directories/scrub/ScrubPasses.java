package io.millrace.directories.scrub;

import io.millrace.log.hosted.LogDirectory;
import io.millrace.log.hosted.OwnedLog;
import io.millrace.runtime.Workers;
import io.millrace.runtime.World;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// The passes over all logs of one directory. A pass is paced to take at most 80 % of the interval,
/// and resumes at its segment after a restart. All steps run on one serial executor.
final class ScrubPasses {
  private static final long FIRST_PASS_MS = 3_600_000;
  private static final long RESUME_DELAY_MS = 5_000;
  private static final long CHECKPOINT_NANOS = 5_000_000_000L;
  private static final long REQUESTED_RATE = 64 << 20;
  private static final double SHARE_OF_INTERVAL = 0.8;

  /// A pass that is late, as after downtime, reads at most this many times faster than planned.
  private static final int MAX_SPEEDUP = 4;

  private record Planned(TopicPartition partition, long bytes) {}

  private final Scrubber scrubber;
  private final World world;
  private final ScrubSettings settings;
  private final LogDirectory directory;
  private final Workers serial;
  private final ArrayDeque<Planned> remaining = new ArrayDeque<>();
  private final AtomicLong remainingBytes = new AtomicLong();
  private final AtomicLong completed = new AtomicLong();
  private volatile ScrubCheckpoint position = ScrubCheckpoint.NONE;
  private volatile boolean requested;
  private @Nullable LogScrub current;
  private long totalBytes;
  private long storedNanos;

  /// Identifies the only scheduled step that may run.
  private long generation;

  ScrubPasses(
      Scrubber scrubber,
      World world,
      ScrubSettings settings,
      LogDirectory directory,
      Workers serial) {
    this.scrubber = scrubber;
    this.world = world;
    this.settings = settings;
    this.directory = directory;
    this.serial = serial;
  }

  void start() {
    serial.execute(this::load);
  }

  /// Starts a pass from the first log, replacing one in progress. Any thread.
  void request() {
    requested = true;
    serial.execute(() -> {
      begin(true);
      requested = false;
    });
  }

  /// Any thread.
  ScrubProgress progress() {
    boolean running = (requested || position.isRunning()) && directory.isOnline();
    long ageMs = running && position.isRunning() ? elapsedMs() : 0;
    return new ScrubProgress(
        running,
        running ? Math.max(0, remainingBytes.get()) : 0,
        TimeUnit.MILLISECONDS.toNanos(ageMs),
        position.completedMs());
  }

  /// Passes that this process has completed. Any thread.
  long completed() {
    return completed.get();
  }

  private long elapsedMs() {
    return Math.max(0, world.clock().wallMs() - position.startedMs());
  }

  private void load() {
    scrubber.attempt(
        directory, () -> position = ScrubCheckpoint.read(world.disk(), directory.path()));
    if (position.isRunning() && (settings.intervalMs() > 0 || position.requested())) {
      next(
          TimeUnit.MILLISECONDS.toNanos(Math.min(RESUME_DELAY_MS, settings.intervalMs())),
          this::plan);
    } else {
      position = position.at("", -1);
      awaitInterval(
          Math.min(
              position.startedMs() < 0 ? FIRST_PASS_MS : RESUME_DELAY_MS, settings.intervalMs()));
    }
  }

  private void awaitInterval(long minDelayMs) {
    if (settings.intervalMs() > 0) {
      next(
          TimeUnit.MILLISECONDS.toNanos(Math.max(minDelayMs, settings.intervalMs() - elapsedMs())),
          () -> begin(false));
    }
  }

  private void next(long delayNanos, Runnable step) {
    long scheduled = ++generation;
    scrubber.after(
        delayNanos,
        serial,
        () -> {
          if (scheduled == generation && directory.isOnline()) {
            step.run();
          }
        });
  }

  private void begin(boolean byOperator) {
    position = position.toStarted(world.clock().wallMs(), byOperator);
    if (byOperator) {
      store();
    }
    plan();
  }

  private void plan() {
    current = null;
    remaining.clear();
    remainingBytes.set(0);
    totalBytes = 0;
    storedNanos = world.clock().nanos();
    Map<String, OwnedLog> byFolder = new TreeMap<>();
    scrubber
        .logsOf(directory)
        .forEach(log -> byFolder.put(log.hosted().partition().toString(), log));
    byFolder.forEach((folder, target) -> {
      long bytes = sizeOf(target);
      totalBytes += bytes;
      if (folder.compareTo(position.folder()) >= 0) {
        remaining.add(new Planned(target.hosted().partition(), bytes));
        remainingBytes.addAndGet(bytes);
      }
    });
    next(0, this::step);
  }

  private long sizeOf(OwnedLog target) {
    long[] bytes = new long[1];
    scrubber.attempt(directory, () -> target.guarded(log -> bytes[0] = log.size()));
    return bytes[0];
  }

  private void step() {
    LogScrub scrub = current != null ? current : nextLog();
    if (scrub == null) {
      finish();
      return;
    }
    long began = world.clock().nanos();
    long before = scrub.bytesRead();
    current = null;
    scrubber.attempt(
        directory, () -> current = scrub.step(Scrubber.PIECE_BYTES) < 0 ? null : scrub);
    long read = scrub.bytesRead() - before;
    remainingBytes.addAndGet(-read);
    position = position.at(position.folder(), scrub.segment());
    if (began - storedNanos >= CHECKPOINT_NANOS) {
      store();
    }
    next((long) (read * 1e9 / bytesPerSecond()) - (world.clock().nanos() - began), this::step);
  }

  private @Nullable LogScrub nextLog() {
    for (Planned next = remaining.poll(); next != null; next = remaining.poll()) {
      OwnedLog log = scrubber.logIn(directory, next.partition);
      // The plan may be days old.
      long growth = (log == null ? 0 : sizeOf(log)) - next.bytes;
      totalBytes += growth;
      remainingBytes.addAndGet(growth);
      if (log != null) {
        if (!next.partition.toString().equals(position.folder())) {
          position = position.at(next.partition.toString(), 0);
        }
        LogScrub scrub = scrubber.scrubFrom(log, position.segment());
        if (position.requested()) {
          scrub.includeUnflushed();
        }
        return scrub;
      }
    }
    return null;
  }

  private double bytesPerSecond() {
    if (settings.bytesPerSecond() > 0) {
      return (double) settings.bytesPerSecond() / Math.max(1, scrubber.runningPasses());
    }
    return Math.max(
        position.requested() ? REQUESTED_RATE : Scrubber.MIN_RATE,
        requiredRate(settings.intervalMs(), elapsedMs(), totalBytes, remainingBytes.get()));
  }

  static double requiredRate(
      long intervalMs, long elapsedMs, long totalBytes, long remainingBytes) {
    if (intervalMs == 0) {
      return 0;
    }
    double plannedMs = intervalMs * SHARE_OF_INTERVAL;
    double planned = totalBytes * 1e3 / plannedMs;
    return Math.clamp(
        remainingBytes * 1e3 / Math.max(1, plannedMs - elapsedMs), planned, MAX_SPEEDUP * planned);
  }

  private void finish() {
    position = position.toCompleted(world.clock().wallMs());
    store();
    completed.incrementAndGet();
    scrubber.onPassCompleted();
    awaitInterval(1);
  }

  private void store() {
    storedNanos = world.clock().nanos();
    scrubber.attempt(directory, () -> position.write(world.disk(), directory.path()));
  }
}
