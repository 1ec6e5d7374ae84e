package io.millrace.management.metrics.source;

import io.millrace.directories.LogDirectories;
import io.millrace.log.hosted.BacklogAges;
import io.millrace.log.hosted.LogDirectory;
import io.millrace.runtime.metrics.MetricSink;
import io.millrace.runtime.metrics.MetricSource;
import java.util.function.ToLongFunction;

/// The backlogs and budgets of the log directories. Waits for no disk and no partition.
public record BackgroundMetrics(LogDirectories logs) implements MetricSource {
  @Override
  public void write(MetricSink out) {
    age(
        out,
        "flush",
        "How long the oldest unfinished flush has been due.",
        BacklogAges::flushNanos);
    age(
        out,
        "retention",
        "How long the current retention check has been due.",
        BacklogAges::retentionNanos);
    age(
        out,
        "compaction",
        "How long the oldest log has been due for compaction.",
        BacklogAges::compactionNanos);
    age(out, "scrub", "Age of the scrub pass in progress.", BacklogAges::scrubNanos);
    out.single(
        "millrace_producer_state_bytes",
        MetricSink.Kind.GAUGE,
        "Estimated heap for the producer state of all replicas.",
        logs.producerBudget().usedBytes());
    out.single(
        "millrace_producer_state_max_bytes",
        MetricSink.Kind.GAUGE,
        "The effective producer.state.max.bytes.",
        logs.producerBudget().limitBytes());
  }

  private void age(MetricSink out, String task, String help, ToLongFunction<BacklogAges> nanos) {
    out.family("millrace_" + task + "_backlog_age_seconds", MetricSink.Kind.GAUGE, help);
    for (LogDirectory directory : logs.directories()) {
      out.sample(
          nanos.applyAsLong(logs.of(directory).backlogAges()) / 1e9,
          "directory",
          directory.path().toString());
    }
  }
}
