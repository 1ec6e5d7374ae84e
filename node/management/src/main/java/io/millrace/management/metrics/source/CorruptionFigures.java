package io.millrace.management.metrics.source;

import io.millrace.directories.DirectoryTrash;
import io.millrace.directories.scrub.ScrubFigures;
import io.millrace.replication.repair.CorruptionRepairs;
import io.millrace.runtime.metrics.MetricSink;
import io.millrace.runtime.metrics.MetricSink.Kind;
import io.millrace.runtime.metrics.MetricSource;

/// What the scrub has read, and what it found. Kafka has nothing of the kind.
public final class CorruptionFigures implements MetricSource {

  private final ScrubFigures figures;
  private final CorruptionRepairs repairs;
  private final DirectoryTrash trash;
  private volatile int unrepaired;

  public CorruptionFigures(ScrubFigures figures, CorruptionRepairs repairs, DirectoryTrash trash) {
    this.trash = trash;
    this.figures = figures;
    this.repairs = repairs;
  }

  @Override
  public void refresh(Runnable then) {
    repairs.unrepaired(ranges -> {
      unrepaired = ranges.size();
      then.run();
    });
  }

  @Override
  public void write(MetricSink out) {
    counter(out, "batches", "Batches that the scrub verified as intact.", figures.batches());
    counter(out, "bytes", "Bytes read by the scrub.", figures.bytes());
    counter(out, "passes", "Completed scrubs of all logs of this broker.", figures.passes());
    counter(out, "rotten", "Ranges of stored batches that were found corrupt.", figures.corrupt());
    counter(out, "repaired", "Corrupt ranges repaired from an intact copy.", figures.repaired());
    counter(out, "indexes", "Segments whose indexes were rebuilt.", figures.indexes());
    out.single(
        "millrace_scrub_unrepaired_ranges",
        Kind.GAUGE,
        "Corrupt ranges for which no intact copy has been found yet.",
        unrepaired);
    out.single(
        "millrace_replica_saved_tails",
        Kind.GAUGE,
        "Folders with committed records that their partition's leader lacks.",
        trash.conflicts().size());
  }

  private static void counter(MetricSink out, String name, String help, long value) {
    out.single("millrace_scrub_" + name + "_total", Kind.COUNTER, help, value);
  }
}
