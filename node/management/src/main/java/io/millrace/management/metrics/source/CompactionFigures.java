package io.millrace.management.metrics.source;

import io.millrace.log.compact.CompactionStatus;
import io.millrace.log.compact.Compactor;
import io.millrace.log.compact.CompactorFigures;
import io.millrace.log.hosted.LogDirectory;
import io.millrace.runtime.metrics.MetricSink;
import io.millrace.runtime.metrics.MetricSink.Kind;
import io.millrace.runtime.metrics.MetricSource;
import java.util.Map;
import java.util.function.ToLongFunction;

/// What compaction has done.
public record CompactionFigures(Compactor compactor) implements MetricSource {

  private static final String CLEANER = "kafka_log_logcleaner_";
  private static final String MANAGER = "kafka_log_logcleanermanager_";

  @Override
  public void write(MetricSink out) {
    CompactorFigures figures = compactor.figures();
    out.single(
        "millrace_compaction_logs_total",
        Kind.COUNTER,
        "Completed log compactions.",
        figures.logs());
    out.single(
        "millrace_compaction_bytes_total",
        Kind.COUNTER,
        "Bytes read by compaction, in its indexing and rewriting passes.",
        figures.bytes());
    writeStatus(out, compactor.status());
  }

  private static void writeStatus(MetricSink out, Map<LogDirectory, CompactionStatus> all) {
    out.single(
        MANAGER + "max_dirty_percent",
        Kind.GAUGE,
        "The highest dirty percentage of the logs due for compaction.",
        max(all, it -> (long) (100 * it.maxDirtyRatio())));
    out.single(
        MANAGER + "time_since_last_run_ms",
        Kind.GAUGE,
        "Milliseconds since compaction looked for work, in the slowest directory.",
        max(all, it -> it.sinceLastRunNanos() / 1_000_000));
    out.single(
        CLEANER + "max_clean_time_secs",
        Kind.GAUGE,
        "Duration of the last compaction, in the slowest directory.",
        max(all, it -> it.lastDurationNanos() / 1_000_000_000));
    out.single(
        CLEANER + "max_compaction_delay_secs",
        Kind.GAUGE,
        "The longest delay beyond max.compaction.lag.ms.",
        max(all, it -> it.maxOverdueMs() / 1_000));
    out.family(
        MANAGER + "uncleanable_partitions_count",
        Kind.GAUGE,
        "Compacted logs that are corrupt, or whose last compaction failed.");
    all.forEach((of, it) -> out.sample(it.uncleanableLogs(), "directory", of.path().toString()));
    out.family(MANAGER + "uncleanable_bytes", Kind.GAUGE, "Uncompacted bytes of uncleanable logs.");
    all.forEach((of, it) -> out.sample(it.uncleanableBytes(), "directory", of.path().toString()));
  }

  private static long max(
      Map<LogDirectory, CompactionStatus> all, ToLongFunction<CompactionStatus> value) {
    return all.values().stream().mapToLong(value).max().orElse(0);
  }
}
