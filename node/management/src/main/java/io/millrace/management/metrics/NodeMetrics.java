package io.millrace.management.metrics;

import io.millrace.network.request.connection.RequestPath;
import io.millrace.runtime.World;
import io.millrace.runtime.metrics.MetricSink;
import io.millrace.runtime.metrics.MetricSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// All metrics of a node, collected on demand. Thread-safe.
public final class NodeMetrics {

  private static final Logger LOG =
      LoggerFactory.getLogger("io.millrace.server.metrics.NodeMetrics");

  private static final long DELAY_CHECK_NANOS = 50_000_000;

  private final World world;
  private final RequestPath path;
  private final List<MetricSource> sources;
  private final RequestTimes times;
  private final ConnectionFigures connections;
  private volatile @Nullable LoopFigures latest;

  public NodeMetrics(World world, RequestPath path, List<MetricSource> sources) {
    this.world = world;
    this.path = path;
    this.sources = List.copyOf(sources);
    this.times = new RequestTimes(world.clock());
    this.connections = new ConnectionFigures(path, world.clock());
  }

  /// Refreshes the sources and copies each loop's counters. The result writes all metrics on the
  /// caller's thread, so that a slow sink blocks no thread of the node.
  ///
  /// While a disk call holds up a loop or a guard, the affected metrics keep their previous values.
  /// The first collection has none, and waits.
  public CompletableFuture<MetricSource> collect() {
    CompletableFuture<MetricSource> result = new CompletableFuture<>();
    Refresh.all(
        sources,
        world.controlLoop(),
        () ->
            LoopFigures.gather(
                path.connections(),
                loops -> {
                  latest = loops;
                  result.complete(out -> writeAll(out, loops));
                }));
    completeIfDelayed(result);
    return result;
  }

  private void completeIfDelayed(CompletableFuture<MetricSource> result) {
    if (result.isDone()) {
      return;
    }
    world
        .controlLoop()
        .schedule(
            DELAY_CHECK_NANOS,
            () -> {
              if (world.disk().isDelayingLoops() && latest instanceof LoopFigures previous) {
                result.complete(out -> writeAll(out, previous));
              }
              completeIfDelayed(result);
            });
  }

  private void writeAll(MetricSink out, LoopFigures loops) {
    write(out, new RequestFigures(loops.traffic(), path.counters()));
    write(out, text -> times.write(text, loops.traffic()));
    write(out, text -> connections.write(text, loops));
    write(
        out, text -> MemoryFigures.write(text, path.memoryUse(loops.heldBytes()), path.counters()));
    write(out, new BudgetMetrics(world.budgets()));
    sources.forEach(source -> write(out, source));
  }

  private static void write(MetricSink out, MetricSource source) {
    try {
      source.write(out);
    } catch (MetricSink.ClosedException e) {
      throw e;
    } catch (RuntimeException e) {
      // The others' figures are worth having without it.
      LOG.error("Cannot collect the metrics of {}", source.getClass().getSimpleName(), e);
    }
  }
}
