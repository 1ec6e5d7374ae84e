package io.millrace.benchmark.report;

import static io.millrace.metadata.json.PlainJson.JSON;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.plot.TimePlot;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PublicationTest {
  @Test
  void tableAndPlotShowTheSameFiguresAndMarkCompilation() {
    Publication publication = publication(log(10, 1, 0), log(20, 30, 0), log(4, 1, 0));

    assertThat(publication.markdown())
        .contains(
            "| `production` | broker CPU, s/GB | 10.000 | 20.000 † | 4.000 |", "† JIT compilation");
    assertThat(publication.svg())
        .containsSubsequence(
            "width='185'",
            "millrace: 10.000",
            "width='370'",
            "kafka: 20.000 †",
            "width='74'",
            "floor: 4.000");
  }

  @Test
  void noisyAndFailedRunsGiveNoFigure() {
    RunLog failed = log(77, 1, 0);
    failed.fail("a record is missing");
    Publication publication = publication(log(10, 1, 0), log(77, 1, 0.5), failed);

    assertThat(publication.markdown()).contains("| 10.000 |  |  |").doesNotContain("77.0");
    assertThat(publication.svg()).doesNotContain("kafka", "77.0");
  }

  @Test
  void everyFormatShowsLatencyOverTime() throws IOException {
    double[] p99Ms = {10, Double.NaN, 1_000, 1};
    var plot = new TimePlot("p99", "ms", true, 1, p99Ms, List.of(new TimePlot.Mark(1, "a stop")));
    var log = new RunLog(0.1);
    log.add(new Measurement(Map.of(Metric.WORST_P99_MS, 1_000.0), 0, "").withLatency(plot));
    var row = new Report.Row("rolling-restart-production", "", List.of(log));
    var report = new Report(Map.of(), List.of("millrace"), List.of(row));

    assertThat(new Publication(report).svg()).contains("points='290,136 475,88 567,160'");
    assertThat(HtmlReport.of(report).toString()).contains("class=\"plot\"", "p99: 1 a stop");
    var stored = JSON.readTree(new Json().of(report)).at("/rows/0");
    var read =
        new Report(
            Map.of(), report.brokers(), List.of(Json.readRow(stored, report.brokers(), 0.1)));
    assertThat(new Json().of(read))
        .contains("[10.0,null,1000.0,1.0]", "{\"second\":1.0,\"text\":\"a stop\"}");
  }

  @Test
  void kafkasLatencyIsThatAtTheRateThatItCarries() {
    assertThat(new Publication(paced("a", "production", true)).markdown())
        .contains("|  | records, 1/s | 4,000 | 500 |", "|  | latency p99, ms | 1.000 | 18.000 |")
        .doesNotContain("106");
  }

  @Test
  void showsNeitherASecondBuildNorAFloorOfZero() {
    RunLog found = logOf(new Measurement(Map.of(Metric.RATE_WITHIN_10_MS, 3_000.0), 0, ""));
    RunLog none = logOf(new Measurement(Map.of(Metric.RATE_WITHIN_10_MS, 0.0), 0, ""));
    var report =
        new Report(
            Map.of("other", "Millrace", "other_jvm", "-Xmx1g"),
            List.of("millrace", Report.OTHER_BUILD, "kafka"),
            List.of(new Report.Row("fleet", "", List.of(found, found, none), none)));

    assertThat(new Publication(report).markdown())
        .contains("| row | median | millrace | kafka | floor |", "1/s | 3,000 | none |  |")
        .doesNotContain("other");
    assertThat(new Publication(report).svg()).doesNotContain("other");
  }

  @Test
  void theNextRunSkipsOnlyCompleteRowsOfTheSameBuild(@TempDir Path directory) throws IOException {
    Publication.update(directory, paced("a", "production", true));
    Publication.update(directory, paced("a", "million", false));

    var same = new Publication(Publication.read(directory, paced("a", "fan-out", true), 0.1));
    assertThat(same.rows(true)).map(Report.Row::name).containsExactly("production");
    assertThat(same.rows(false)).map(Report.Row::name).containsExactly("million");
    assertThat(Publication.read(directory, paced("b", "fan-out", true), 0.1).rows()).isEmpty();
  }

  @Test
  void keepsEarlierRowsOnlyOfTheSameBuild(@TempDir Path directory) throws IOException {
    Path page = directory.resolve("benchmark-results.md");
    Publication.update(directory, paced("a", "million", true));
    Publication.update(directory, paced("a", "fleet", true));
    assertThat(page)
        .content()
        .contains("`fleet`", "| `million` | broker CPU, s/GB | 3.000 | 3.000 |");

    Publication.update(directory, paced("b", "fleet", true));
    assertThat(page).content().contains("`fleet`").doesNotContain("million");
  }

  @Test
  void eachRowStatesItsRuns(@TempDir Path directory) throws IOException {
    for (String row : List.of("million", "fleet", "fan-out")) {
      Report one = paced("a", row, true);
      Publication.update(directory, new Report(Map.of("runs", row), one.brokers(), one.rows()));
    }
    assertThat(directory.resolve("benchmark-results.md"))
        .content()
        .contains("- runs: quiet ones; each workload has their number\n")
        .contains("- `million`, 1 run:", "- `fan-out`, 1 run:");
  }

  /// @param isCarried whether Kafka has carried a lower rate
  private static Report paced(String build, String row, boolean isCarried) {
    var run =
        new Measurement(
            Map.of(Metric.CPU_SECONDS_PER_GB, 3.0, Metric.RECORDS_PER_SECOND, 4_000.0), 0, "");
    Measurement kafka = run.with(Metric.P99_MS, 106);
    if (isCarried) {
      kafka =
          kafka
              .with(Metric.UNSATURATED_RECORDS_PER_SECOND, 500)
              .with(Metric.UNSATURATED_P99_MS, 18);
    }
    return new Report(
        Map.of("build", build),
        List.of("millrace", "kafka"),
        List.of(new Report.Row(row, "", List.of(logOf(run.with(Metric.P99_MS, 1)), logOf(kafka)))));
  }

  private static RunLog logOf(Measurement run) {
    var log = new RunLog(0.1);
    log.add(run);
    return log;
  }

  private static Publication publication(RunLog millrace, RunLog kafka, RunLog floor) {
    var row = new Report.Row("production", "a load", List.of(millrace, kafka), floor);
    return new Publication(new Report(Map.of(), List.of("millrace", "kafka"), List.of(row)));
  }

  private static RunLog log(double cpu, double jitPercent, double foreign) {
    var log = new RunLog(0.1);
    log.add(
        new Measurement(
            Map.of(Metric.CPU_SECONDS_PER_GB, cpu, Metric.JIT_PERCENT, jitPercent),
            foreign,
            "",
            Map.of("loop", cpu)));
    return log;
  }
}
