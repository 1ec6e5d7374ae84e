package io.millrace.management.clients;

import io.millrace.admin.health.Problem;
import io.millrace.admin.health.ProblemKind;
import io.millrace.log.config.LogConfig;
import io.millrace.log.journal.JournalFigures;
import io.millrace.management.metrics.Lookback;
import io.millrace.network.request.traffic.TimeCounts;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// Names the disks whose syncs have dominated the latency of writes in the last minute or two.
/// Thread-safe.
final class SyncLatencyHealth {
  /// Cloud volumes take about 2 ms.
  private static final double MIN_SYNC_MS = 8;

  private static final int MIN_SYNCS = 20;

  /// A write waits for the running sync and then for its own. Those two are half of this limit.
  private static final int MAX_SYNCS_PER_WRITE = 4;

  private final int broker;
  private final Supplier<CompletableFuture<TimeCounts>> produceTimes;
  private final Lookback<Map<String, JournalFigures>> earlierJournals;
  private final Lookback<TimeCounts> earlierTimes;

  /// @param produceTimes in µs since the start; called only while a disk is slow
  SyncLatencyHealth(
      int broker, Supplier<CompletableFuture<TimeCounts>> produceTimes, long nowNanos) {
    this.broker = broker;
    this.produceTimes = produceTimes;
    this.earlierJournals = new Lookback<>(Map.of(), nowNanos);
    this.earlierTimes = new Lookback<>(new TimeCounts(), nowNanos);
  }

  /// @param journals by the path of their directory
  CompletableFuture<List<Problem>> problems(Map<String, JournalFigures> journals, long nowNanos) {
    Map<String, JournalFigures> earlier = earlierJournals.ask(journals, nowNanos).value();
    Map<String, Double> slow = new TreeMap<>();
    journals.forEach((path, now) -> {
      JournalFigures then = earlier.get(path);
      long syncs = now.syncs() - (then == null ? 0 : then.syncs());
      double ms = (now.syncNanos() - (then == null ? 0 : then.syncNanos())) / 1e6;
      if (syncs >= MIN_SYNCS && ms / syncs >= MIN_SYNC_MS) {
        slow.put(path, ms / syncs);
      }
    });
    return slow.isEmpty()
        ? CompletableFuture.completedFuture(List.of())
        : produceTimes
            .get()
            .thenApply(all -> problems(slow, all.since(earlierTimes.ask(all, nowNanos).value())));
  }

  private List<Problem> problems(Map<String, Double> syncMs, TimeCounts produces) {
    double medianMs = produces.quantile(0.5) / 1e3;
    List<Problem> problems = new ArrayList<>();
    syncMs.forEach((path, ms) -> {
      // Faster writes do not wait for this disk, and slower ones wait mostly for something else. A
      // broker that only follows delays the writes of its leaders.
      if (produces.count() == 0 || (medianMs >= ms / 2 && medianMs <= MAX_SYNCS_PER_WRITE * ms)) {
        problems.add(problem(path, ms));
      }
    });
    return problems;
  }

  private Problem problem(String path, double syncMs) {
    return Problem.of(
        ProblemKind.SYNC_LATENCY,
        "the disk of %s on broker %s takes %s ms per sync, which dominates the latency of acks=all"
            .formatted(path, broker, Math.round(syncMs)),
        "Use a faster disk. If a topic may lose its last seconds in a power failure of all replicas,"
            + " run: millrace config set topic NAME "
            + LogConfig.WRITE_CACHING
            + "=true --accept weakens-guarantee");
  }
}
