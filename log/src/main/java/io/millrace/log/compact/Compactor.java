package io.millrace.log.compact;

import io.millrace.log.CompactionRange;
import io.millrace.log.hosted.OwnedLog;
import io.millrace.log.segment.CorruptRange;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.World;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Compacts the logs of a node, one at a time: always the one with the largest share of what was
/// never compacted, from `min.cleanable.dirty.ratio` on, or with a record that has waited for
/// `max.compaction.lag.ms`.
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

  /// Had their turn while others wait for theirs: one that cannot be compacted holds up nobody. On
  /// workers, one at a time.
  private final Set<TopicPartition> served = new HashSet<>();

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
  public boolean refill(OwnedLog target, CorruptRange range, ByteBuffer batches)
      throws IOException {
    return new SegmentRefill(target, range, host).run(batches);
  }

  private void lookIn(EventLoop loop, long ms) {
    loop.schedule(ms * 1_000_000L, () -> onWorker(() -> look(loop)));
  }

  private void onWorker(Runnable step) {
    if (!stopped) {
      world.workers().execute(step);
    }
  }

  private void look(EventLoop loop) {
    OwnedLog worst = worst();
    if (worst == null && !served.isEmpty()) {
      served.clear();
      worst = worst();
    }
    if (worst == null) {
      loop.execute(() -> lookIn(loop, settings.backoffMs()));
    } else {
      served.add(worst.hosted().partition());
      LogCompaction next = new LogCompaction(worst, host, world.clock().wallMs(), tables);
      proceed(loop, worst, next);
    }
  }

  private @Nullable OwnedLog worst() {
    OwnedLog worst = null;
    double highest = 0;
    for (OwnedLog log : host.logs()) {
      double ratio = served.contains(log.hosted().partition()) ? 0 : urgency(log);
      if (ratio > highest) {
        highest = ratio;
        worst = log;
      }
    }
    return worst;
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
    boolean over = read < 0;
    if (over) {
      figures.onLog();
    } else {
      figures.onRead(read);
    }
    long pauseNanos = over ? 0 : (long) (read * 1e9 / settings.bytesPerSecond());
    Runnable next =
        over
            ? () -> lookIn(loop, settings.backoffMs())
            : () -> resume(loop, target, compaction, pauseNanos);
    loop.execute(next);
  }

  private void resume(EventLoop loop, OwnedLog target, LogCompaction compaction, long pauseNanos) {
    loop.schedule(pauseNanos, () -> onWorker(() -> proceed(loop, target, compaction)));
  }
}
