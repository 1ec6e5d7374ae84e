package io.millrace.management.metrics.source;

import io.millrace.log.compact.CompactorFigures;
import io.millrace.runtime.metrics.MetricSink;
import io.millrace.runtime.metrics.MetricSink.Kind;
import io.millrace.runtime.metrics.MetricSource;

/// What compaction has done.
public final class CompactionFigures implements MetricSource {

  private final CompactorFigures figures;

  public CompactionFigures(CompactorFigures figures) {
    this.figures = figures;
  }

  @Override
  public void write(MetricSink out) {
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
  }
}
