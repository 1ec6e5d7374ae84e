package io.millrace.server.metrics.source;

import io.millrace.log.scrub.ScrubFigures;
import io.millrace.log.trash.Trash;
import io.millrace.replication.repair.CorruptionRepairs;
import io.millrace.runtime.metrics.MetricSink;
import io.millrace.runtime.metrics.MetricSink.Kind;
import io.millrace.runtime.metrics.MetricSource;

/// What the scrub has read, and what it found. Kafka has nothing of the kind.
public final class CorruptionFigures implements MetricSource {

  private final ScrubFigures figures;
  private final CorruptionRepairs repairs;
  private final Trash trash;
  private volatile int unrepaired;

  public CorruptionFigures(ScrubFigures figures, CorruptionRepairs repairs, Trash trash) {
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
    counter(
        out, "batches", "Stored batches that were read again and are sound.", figures.batches());
    counter(out, "bytes", "Stored bytes that were read again.", figures.bytes());
    counter(out, "passes", "Times that all logs of this broker were read.", figures.passes());
    counter(out, "rotten", "Ranges of stored batches that were found corrupt.", figures.corrupt());
    counter(
        out,
        "repaired",
        "Corrupt ranges that were written again from another replica.",
        figures.repaired());
    counter(out, "indexes", "Segments whose indexes were made anew.", figures.indexes());
    out.single(
        "millrace_scrub_unrepaired_ranges",
        Kind.GAUGE,
        "Corrupt ranges that no other replica could give so far.",
        unrepaired);
    out.single(
        "millrace_replica_saved_tails",
        Kind.GAUGE,
        "Folders with committed records that a follower had to truncate.",
        trash.conflicts().size());
  }

  private static void counter(MetricSink out, String name, String help, long value) {
    out.single("millrace_scrub_" + name + "_total", Kind.COUNTER, help, value);
  }
}
