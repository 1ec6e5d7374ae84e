package io.millrace.benchmark.sizing;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.sizing.CpuTerm;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.report.Report;
import io.millrace.benchmark.report.RunLog;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SizingReportTest {
  private static final double[] COSTS = {
    30e-6, 5e-6, 2e-6, 1.1, CpuTerm.GB_SENT.cpuSeconds(), 20e-6, CpuTerm.GB_OF_TLS.cpuSeconds()
  };

  @Test
  void theFitRecoversKnownCostsAndIgnoresTheCheckRows() {
    String text =
        report(Stream.of(SizingLoad.values()).map(load -> row(load, load.isFitted() ? 1 : 2)));

    assertThat(text.substring(text.indexOf("A new fit")))
        .contains(
            "cost.request.us=30.00",
            "cost.append.us=5.00",
            "cost.read.us=2.00",
            "cost.write.s.per.gb=1.10",
            "cost.tls.request.us=20.00",
            "error.size-check-production=-50%")
        .containsPattern("size-check-production.* -50 %");
  }

  @Test
  void noCostIsNegative() {
    String text = report(Stream.of(SizingLoad.values()).map(load -> row(load, load.tls ? 0.2 : 1)));

    assertThat(text.substring(text.indexOf("A new fit")))
        .contains("cost.tls.request.us=0.00")
        .doesNotContainPattern("cost.*=-");
  }

  @Test
  void aMissingRowPreventsTheFit() {
    assertThat(report(Stream.of(SizingLoad.values()).skip(1).map(load -> row(load, 1))))
        .contains("size-check-production", "needs a result")
        .doesNotContain("cost.");
  }

  private static String report(Stream<Report.Row> rows) {
    return SizingReport.of(new Report(Map.of(), List.of("millrace"), rows.toList()));
  }

  /// A row that costs `factor` times [#COSTS].
  private static Report.Row row(SizingLoad row, double factor) {
    double rate = 20_000;
    double cores = row.at(rate).cores(term -> COSTS[term.ordinal()]);
    var log = new RunLog(0.1);
    log.add(
        new Measurement(
            Map.of(
                Metric.RECORDS_PER_SECOND,
                rate,
                Metric.CPU_PERCENT,
                100 * factor * cores,
                Metric.JIT_PERCENT,
                0.0),
            0,
            ""));
    return new Report.Row(row.rowName(), "", List.of(log));
  }
}
