package io.millrace.log.compact;

import io.millrace.log.CompactionRange;
import io.millrace.log.PartitionLog;
import io.millrace.log.hosted.LogDirectory;
import io.millrace.log.hosted.OwnedLog;
import io.millrace.runtime.Clock;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.Workers;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.ObjLongConsumer;
import java.util.stream.Collectors;
import org.apache.kafka.common.internals.Topic;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Compacts the logs of one directory in rounds. A round takes every log that has exceeded
/// `min.cleanable.dirty.ratio` or `max.compaction.lag.ms`, the most urgent first. Only a round
/// without progress is followed by a pause, so a log that cannot be compacted neither blocks the
/// others nor is retried in a busy loop.
///
/// Small logs mostly wait for syncs, so several run at a time. Large logs need the memory for keys,
/// and run one at a time. The monitor is never held during I/O.
final class DirectoryCompactor {
  static final int LANES = 3;

  private static final Logger LOG = LoggerFactory.getLogger(Compactor.class);
  private static final int PIECE_BYTES = 1 << 20;
  private static final long SMALL_LOG_BYTES = 16 << 20;

  /// The checkpoint lists all logs, so writing it after each would take quadratic time.
  private static final long CHECKPOINT_NANOS = 1_000_000_000L;

  /// @param running the node's compactions in progress, which divide the read rate
  record Shared(
      Clock clock,
      CompactorSettings settings,
      CompactionHost host,
      KeyTables tables,
      CompactorFigures figures,
      AtomicBoolean keepMemberRecords,
      AtomicInteger running) {}

  private record Due(OwnedLog log, CompactionRange range) {

    /// Overdue logs are the most urgent.
    double urgency() {
      return range.dirtyRatio() + (range.overdue() ? 1 : 0);
    }

    long bytes() {
      return range.cleanBytes() + range.dirtyBytes();
    }
  }

  private record Run(Due due, LogCompaction compaction, long startedNanos) {}

  private final LogDirectory directory;
  private final Workers workers;
  private final Shared shared;
  private final AtomicBoolean unstored = new AtomicBoolean();
  private volatile long storedNanos;
  private volatile @Nullable EventLoop loop;

  private final ArrayDeque<OwnedLog> small = new ArrayDeque<>();
  private final ArrayDeque<OwnedLog> large = new ArrayDeque<>();

  /// Oldest first. A log stays until it has made progress or is no longer due.
  private final LinkedHashMap<OwnedLog, Long> dueSinceNanos = new LinkedHashMap<>();

  private int lanes;
  private boolean progressed;

  /// Uncompacted bytes. A log stays until it has made progress, or is neither due nor corrupt.
  private final Map<OwnedLog, Long> uncleanable = new LinkedHashMap<>();

  private double maxDirtyRatio;
  private long maxOverdueMs;
  private long lastRunNanos;
  private long lastDurationNanos;

  DirectoryCompactor(LogDirectory directory, Workers workers, Shared shared) {
    this.directory = directory;
    this.workers = workers;
    this.shared = shared;
    this.storedNanos = shared.clock.nanos();
    this.lastRunNanos = storedNanos;
  }

  void start(EventLoop on) {
    loop = on;
    after(TimeUnit.MILLISECONDS.toNanos(shared.settings.backoffMs()), this::beginRound);
  }

  void stop() {
    loop = null;
  }

  synchronized long backlogNanos() {
    return dueSinceNanos.isEmpty()
        ? 0
        : shared.clock.nanos() - dueSinceNanos.firstEntry().getValue();
  }

  synchronized CompactionStatus status() {
    return new CompactionStatus(
        maxDirtyRatio,
        maxOverdueMs,
        shared.clock.nanos() - lastRunNanos,
        lastDurationNanos,
        uncleanable.size(),
        uncleanable.values().stream().mapToLong(Long::longValue).sum());
  }

  private void after(long nanos, Runnable step) {
    EventLoop on = loop;
    if (on != null && nanos == 0) {
      workers.execute(step);
    } else if (on != null) {
      on.schedule(nanos, () -> after(0, step));
    }
  }

  private void beginRound() {
    Map<OwnedLog, Long> corrupt = new LinkedHashMap<>();
    List<Due> due =
        shared.host.candidates(directory).stream()
            .map(log -> assess(log, corrupt::put))
            .filter(Objects::nonNull)
            .sorted(Comparator.comparingDouble(Due::urgency).reversed())
            .toList();
    for (int extra = enqueue(due, corrupt) - 1; extra > 0; extra--) {
      after(0, () -> compactNext(false));
    }
    compactNext(true);
  }

  /// @return the number of lanes to start
  private synchronized int enqueue(List<Due> due, Map<OwnedLog, Long> corrupt) {
    dueSinceNanos.keySet().retainAll(due.stream().map(Due::log).collect(Collectors.toSet()));
    for (Due next : due) {
      dueSinceNanos.putIfAbsent(next.log, shared.clock.nanos());
      (next.bytes() <= SMALL_LOG_BYTES ? small : large).add(next.log);
    }
    uncleanable.keySet().retainAll(dueSinceNanos.keySet());
    uncleanable.putAll(corrupt);
    maxDirtyRatio = due.stream().mapToDouble(it -> it.range.dirtyRatio()).max().orElse(0);
    maxOverdueMs = due.stream().mapToLong(it -> it.range.overdueMs()).max().orElse(0);
    progressed = false;
    lanes = Math.clamp(due.size(), 1, LANES);
    return lanes;
  }

  private synchronized @Nullable OwnedLog poll(boolean takesLarge) {
    lastRunNanos = shared.clock.nanos();
    return takesLarge && !large.isEmpty() ? large.poll() : small.poll();
  }

  private void compactNext(boolean takesLarge) {
    for (OwnedLog log = poll(takesLarge); log != null; log = poll(takesLarge)) {
      // Compaction expires tombstones and stores their deadlines.
      long nowMs = shared.clock.expiryMs();
      // Its settings may have changed during the round.
      if (nowMs != Clock.UNVERIFIED && assess(log, (_, _) -> {}) instanceof Due due) {
        shared.running.incrementAndGet();
        var compaction = new LogCompaction(log, shared.host, nowMs, shared.tables);
        proceed(new Run(due, compaction, shared.clock.nanos()), takesLarge);
        return;
      }
    }
    checkpoint();
    endLane();
  }

  private synchronized void endLane() {
    if (--lanes == 0) {
      after(
          progressed ? 0 : TimeUnit.MILLISECONDS.toNanos(shared.settings.backoffMs()),
          this::beginRound);
    }
  }

  /// Null unless the log is due.
  ///
  /// @param onCorrupt gets a corrupt log and its uncompacted bytes
  private @Nullable Due assess(OwnedLog target, ObjLongConsumer<OwnedLog> onCorrupt) {
    try {
      return target.compute(log -> log.config().compact() ? assess(target, log, onCorrupt) : null);
    } catch (IOException e) {
      shared.host.failed(directory, e);
      return null;
    }
  }

  private @Nullable Due assess(
      OwnedLog target, PartitionLog log, ObjLongConsumer<OwnedLog> onCorrupt) throws IOException {
    if (target.hosted().partition().topic().equals(Topic.GROUP_METADATA_TOPIC_NAME)) {
      log.compactable().keepMemberRecords(shared.keepMemberRecords.get());
    }
    long nowMs = shared.clock.wallMs();
    log.compactable().rollIfOverdue(nowMs);
    CompactionRange range = log.compactable().range(nowMs, target.owner().highWatermark());
    if (!log.corruption().isEmpty()) {
      onCorrupt.accept(target, log.size() - range.cleanBytes());
    }
    return range.overdue()
            || log.compactable().hasOverdueTombstones(range, nowMs)
            || range.dirtyRatio() > log.config().compaction().minDirtyRatio()
        ? new Due(target, range)
        : null;
  }

  private void proceed(Run run, boolean takesLarge) {
    int read = -1;
    try {
      read = run.compaction.step(PIECE_BYTES);
    } catch (IOException e) {
      onFailure(run.due);
      shared.host.failed(directory, e);
    } catch (RuntimeException e) {
      onFailure(run.due);
      LOG.error("{} cannot be compacted", run.due.log.hosted().partition(), e);
    }
    if (run.compaction.hasProgressed()) {
      onProgress(run);
    }
    if (shared.clock.nanos() - storedNanos >= CHECKPOINT_NANOS) {
      checkpoint();
    }
    if (read < 0) {
      shared.running.decrementAndGet();
      shared.figures.onLog();
      after(0, () -> compactNext(takesLarge));
    } else {
      shared.figures.onRead(read);
      long pauseNanos =
          (long) (read * 1e9 * shared.running.get() / shared.settings.bytesPerSecond());
      after(pauseNanos, () -> proceed(run, takesLarge));
    }
  }

  private synchronized void onFailure(Due due) {
    uncleanable.put(due.log, due.range.dirtyBytes());
  }

  private synchronized void onProgress(Run run) {
    progressed = true;
    unstored.set(true);
    dueSinceNanos.remove(run.due.log);
    uncleanable.remove(run.due.log);
    lastDurationNanos = shared.clock.nanos() - run.startedNanos;
  }

  private void checkpoint() {
    try {
      if (directory.isOnline()) {
        storeProgress();
      }
    } catch (IOException e) {
      unstored.set(true);
      shared.host.failed(directory, e);
    }
  }

  void storeProgress() throws IOException {
    if (unstored.getAndSet(false)) {
      storedNanos = shared.clock.nanos();
      shared.host.storeCompacted(directory);
    }
  }
}
