package io.millrace.linking;

import io.millrace.linking.mirror.LinkMirror;
import io.millrace.linking.state.BrokerOperations;
import io.millrace.runtime.metrics.Labels;
import io.millrace.runtime.metrics.MetricSink;
import io.millrace.runtime.metrics.MetricSource;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;

/// The metrics of this broker's part in each link.
final class LinkMetrics implements MetricSource {

  /// The values are 0 unless this broker is the coordinator
  record Row(
      LinkMirror mirror,
      int coordinatorProblems,
      long cutDelayMs,
      long sourceRpoMs,
      LongSupplier gapOffsets) {}

  private volatile List<Row> rows = List.of();

  void publish(List<Row> current) {
    rows = current;
  }

  @Override
  public void write(MetricSink out) {
    out.family(
        "millrace_link_state", MetricSink.Kind.GAUGE, "1 for the current state of a cluster link.");
    rows.forEach(row ->
        out.sample(1, "link", row.mirror.link().name(), "state", row.mirror.link().state().name()));
    samples(
        out.family(
            "millrace_link_lag_records",
            MetricSink.Kind.GAUGE,
            "Offsets that this broker's mirror partitions lacked at the last contact."),
        row -> row.mirror.lag());
    samples(
        out.family(
            "millrace_link_lag_unknown_partitions",
            MetricSink.Kind.GAUGE,
            "Mirror partitions of this broker whose current lag is unknown."),
        row -> row.mirror.partitionsWithUnknownLag());
    samples(
        out.family(
            "millrace_link_gap_records",
            MetricSink.Kind.GAUGE,
            "Offsets that the source deleted before they were mirrored, until acknowledged."),
        row -> row.gapOffsets.getAsLong());
    samples(
        out.family(
            "millrace_link_rpo_ms",
            MetricSink.Kind.GAUGE,
            "Time since this broker's mirror partitions were last known to be complete."),
        row ->
            BrokerOperations.LinkProgress.rpoMs(row.mirror.rpoMs(), row.cutDelayMs)
                + row.sourceRpoMs);
    samples(
        out.family(
            "millrace_link_problems",
            MetricSink.Kind.GAUGE,
            "Failing partitions, failing steps and unacknowledged gaps of a cluster link."),
        row ->
            row.mirror.failingPartitions()
                + row.coordinatorProblems
                + Long.signum(row.gapOffsets.getAsLong()));
    samples(
        out.family(
            "millrace_link_fetched_bytes_total",
            MetricSink.Kind.COUNTER,
            "Record bytes fetched from the source cluster."),
        row -> row.mirror.fetchedBytes());
  }

  private void samples(MetricSink family, ToLongFunction<Row> value) {
    rows.forEach(row ->
        family.sampleAt(Labels.of("link", row.mirror.link().name()), value.applyAsLong(row)));
  }
}
