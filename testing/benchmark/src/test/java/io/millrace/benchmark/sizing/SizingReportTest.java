package io.millrace.benchmark.sizing;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.sizing.CpuLoad;
import io.millrace.benchmark.keyed.KeyedLoad;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.report.Report;
import io.millrace.benchmark.report.RunLog;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SizingReportTest {
  private static final double[] COSTS = {30e-6, 5e-6, 1.26, 0.37, 20e-6, 1.5};

  @Test
  void theFitRecoversKnownCostsAndIgnoresTheCheckRows() {
    String text =
        report(Stream.of(SizingLoad.values()).map(load -> row(load, load.isFitted() ? 1 : 2)));

    assertThat(text.substring(text.indexOf("A new fit")))
        .contains(
            "REQUEST(3.00e-05)",
            "FURTHER_BATCH(5.00e-06)",
            "TLS_REQUEST(2.00e-05)",
            "GB_OF_TLS(1.50)")
        .containsPattern("size-check-production.* -50 %");
  }

  @Test
  void noCostIsNegative() {
    String text =
        report(
            Stream.of(SizingLoad.values())
                .map(load -> row(load, load == SizingLoad.FIT_TLS ? 0.2 : 1)));

    assertThat(text.substring(text.indexOf("A new fit")))
        .contains("GB_OF_TLS(0.00)")
        .doesNotContain("(-");
  }

  @Test
  void aMissingRowPreventsTheFit() {
    assertThat(report(Stream.of(SizingLoad.values()).skip(1).map(load -> row(load, 1))))
        .contains("size-check-production", "needs a result")
        .doesNotContain("REQUEST(");
  }

  private static String report(Stream<Report.Row> rows) {
    return SizingReport.of(new Report(Map.of(), List.of("millrace"), rows.toList()));
  }

  /// A row that costs `factor` times [#COSTS].
  private static Report.Row row(SizingLoad row, double factor) {
    KeyedLoad load = row.load;
    double rate = load.rate();
    double requests = 600 * load.clients();
    double batches = Math.min(rate / requests, load.partitions() / 3.0);
    double cores =
        new CpuLoad(
                rate * load.recordBytes() / 1e9,
                requests,
                batches,
                load.replicas(),
                load.groups(),
                load.tls())
            .cores(term -> COSTS[term.ordinal()]);
    var log = new RunLog(0.1);
    log.add(
        new Measurement(
            Map.of(
                Metric.RECORDS_PER_SECOND,
                rate,
                Metric.RECORDS_PER_REQUEST,
                rate / requests,
                Metric.RECORDS_PER_BATCH,
                rate / requests / batches,
                Metric.CPU_PERCENT,
                100 * factor * cores,
                Metric.JIT_PERCENT,
                0.0),
            0,
            ""));
    return new Report.Row(row.rowName(), "", List.of(log));
  }
}
