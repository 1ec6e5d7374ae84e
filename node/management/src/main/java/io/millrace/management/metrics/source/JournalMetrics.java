package io.millrace.management.metrics.source;

import io.millrace.directories.LogDirectories;
import io.millrace.log.hosted.LogDirectory;
import io.millrace.log.journal.JournalFigures;
import io.millrace.runtime.metrics.MetricSink;
import io.millrace.runtime.metrics.MetricSink.Kind;
import io.millrace.runtime.metrics.MetricSource;
import java.util.function.ToDoubleFunction;

/// The journals of the log directories. Kafka has nothing of the kind.
public record JournalMetrics(LogDirectories directories) implements MetricSource {

  @Override
  public void write(MetricSink out) {
    family(out, "syncs_total", "Syncs of the journal.", JournalFigures::syncs);
    family(
        out,
        "entries_total",
        "Partition entries written by journal syncs.",
        JournalFigures::entries);
    family(out, "sync_seconds_total", "Time spent in journal syncs.", of -> of.syncNanos() / 1e9);
    family(
        out, "written_bytes_total", "Bytes written, with padding.", JournalFigures::writtenBytes);
    family(
        out,
        "bypasses_total",
        "Requests for a sync that went to a segment instead of the journal.",
        JournalFigures::bypasses);
    family(
        out, "used_bytes", "Bytes whose segments are not synced yet.", JournalFigures::usedBytes);
    family(
        out,
        "size_bytes",
        "Size of the journal; 0 while there is none.",
        JournalFigures::ringBytes);
  }

  private void family(
      MetricSink out, String name, String help, ToDoubleFunction<JournalFigures> figure) {
    out.family(
        "millrace_journal_" + name, name.endsWith("_total") ? Kind.COUNTER : Kind.GAUGE, help);
    for (LogDirectory directory : directories.directories()) {
      out.sample(
          figure.applyAsDouble(directories.of(directory).journalFigures()),
          "directory",
          directory.path().toString());
    }
  }
}
