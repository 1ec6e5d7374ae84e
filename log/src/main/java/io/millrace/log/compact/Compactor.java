package io.millrace.log.compact;

import io.millrace.log.CompactionRange;
import io.millrace.log.hosted.OwnedLog;
import io.millrace.log.segment.CorruptRange;
import io.millrace.runtime.Clock;
import io.millrace.runtime.DiskFile;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.World;
import java.io.IOException;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Compacts the logs of a node, one at a time, in rounds. A round takes every log that has reached
/// `min.cleanable.dirty.ratio` or `max.compaction.lag.ms`, the most urgent first. Only a round
/// without progress is followed by a pause, so a log that cannot be compacted neither blocks the
/// others nor is retried in a busy loop.
///
/// Timed on one loop, done on workers, a piece at a time.
public final class Compactor {

  private static final Logger LOG = LoggerFactory.getLogger(Compactor.class);

  private static final int PIECE_BYTES = 1 << 20;

  private final World world;
  private final CompactorSettings settings;
  private final CompactionHost host;
  private final KeyTables tables;
  private final CompactorFigures figures = new CompactorFigures();

  private record Due(OwnedLog log, double urgency) {}

  // The current round. On workers, one at a time.
  private Iterator<Due> round = Collections.emptyIterator();
  private boolean progressed;

  private volatile boolean stopped;

  public Compactor(World world, CompactorSettings settings, CompactionHost host) {
    this.world = world;
    this.settings = settings;
    this.host = host;
    this.tables = new KeyTables(settings.memoryBytes());
  }

  public CompactorFigures figures() {
    return figures;
  }

  public void start(EventLoop loop) {
    if (settings.enabled()) {
      lookIn(loop, settings.backoffMs());
    }
  }

  public void stop() {
    stopped = true;
  }

  /// Repairs corruption in a compacted log with what another replica has for those offsets, where
  /// none has the very same bytes. Blocks.
  ///
  /// @param range all that is corrupt in its segment, and what lies between
  /// @param batches whole and sound, of that range, in order
  /// @return whether it is whole and durable now
  public boolean refill(OwnedLog target, CorruptRange range, DiskFile batches) throws IOException {
    return new SegmentRefill(target, range, host).run(batches);
  }

  private void lookIn(EventLoop loop, long ms) {
    loop.schedule(ms * 1_000_000L, () -> onWorker(() -> beginRound(loop)));
  }

  private void onWorker(Runnable step) {
    if (!stopped) {
      world.workers().execute(step);
    }
  }

  private void beginRound(EventLoop loop) {
    progressed = false;
    round =
        host.logs().stream()
            .map(log -> new Due(log, urgency(log)))
            .filter(due -> due.urgency > 0)
            .sorted(Comparator.comparingDouble(Due::urgency).reversed())
            .toList()
            .iterator();
    compactNext(loop);
  }

  private void compactNext(EventLoop loop) {
    // Compaction expires tombstones and stores their deadlines.
    long nowMs = world.clock().expiryMs();
    while (nowMs != Clock.UNVERIFIED && round.hasNext()) {
      OwnedLog log = round.next().log;
      // Its settings may have changed during the round.
      if (urgency(log) > 0) {
        proceed(loop, log, new LogCompaction(log, host, nowMs, tables));
        return;
      }
    }
    long pauseMs = progressed ? 0 : settings.backoffMs();
    loop.execute(() -> lookIn(loop, pauseMs));
  }

  /// 0 where there is nothing to do yet; what is overdue comes first.
  private double urgency(OwnedLog target) {
    double[] urgency = new double[1];
    try {
      target.guarded(log -> {
        if (log.config().compact()) {
          CompactionRange range =
              log.compactable().range(world.clock().wallMs(), target.owner().highWatermark());
          double ratio = range.dirtyRatio();
          boolean due = range.overdue() || ratio >= log.config().compaction().minDirtyRatio();
          urgency[0] = due ? ratio + (range.overdue() ? 1 : 0) : 0;
        }
      });
    } catch (IOException e) {
      host.failed(target.hosted().directory(), e);
    }
    return urgency[0];
  }

  private void proceed(EventLoop loop, OwnedLog target, LogCompaction compaction) {
    int read = -1;
    try {
      read = compaction.step(PIECE_BYTES);
    } catch (IOException e) {
      host.failed(target.hosted().directory(), e);
    } catch (RuntimeException e) {
      LOG.error("{} cannot be compacted", target.hosted().partition(), e);
    }
    if (read < 0) {
      figures.onLog();
      progressed |= compaction.hasProgressed();
      loop.execute(() -> onWorker(() -> compactNext(loop)));
    } else {
      figures.onRead(read);
      long pauseNanos = (long) (read * 1e9 / settings.bytesPerSecond());
      loop.execute(() -> resume(loop, target, compaction, pauseNanos));
    }
  }

  private void resume(EventLoop loop, OwnedLog target, LogCompaction compaction, long pauseNanos) {
    loop.schedule(pauseNanos, () -> onWorker(() -> proceed(loop, target, compaction)));
  }
}
