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
            "| `production` | broker CPU, s/GB | 10.000 | 20.000 † | 4.000 |",
            "millrace, CPU s/GB by thread: loop 10.00");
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

    assertThat(publication.markdown())
        .contains("| 10.000 | no result | no result |")
        .doesNotContain("77.0");
    assertThat(publication.svg()).contains("kafka: no result").doesNotContain("77.0");
  }

  @Test
  void everyFormatShowsLatencyOverTime() throws IOException {
    double[] p99Ms = {10, Double.NaN, 1_000, 1};
    var plot = new TimePlot("p99", "ms", true, 1, p99Ms, List.of(new TimePlot.Mark(1, "a stop")));
    var log = new RunLog(0.1);
    log.add(new Measurement(Map.of(Metric.WORST_P99_MS, 1_000.0), 0, "").withLatency(plot));
    var row = new Report.Row("rolling-restart-fleet", "", List.of(log));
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
  void onlyAWarmKafkaHasLatencies(@TempDir Path directory) throws IOException {
    Publication.update(directory, latencies("a", "paced-1k", 30));
    assertThat(directory.resolve("benchmark-results.md"))
        .content()
        .contains("| 1.000 † | not warm |");
    assertThat(directory.resolve("benchmark-results.json")).content().doesNotContain("106");

    Publication.update(directory, latencies("a", "paced-1k", 2));
    assertThat(directory.resolve("benchmark-results.md")).content().contains("| 1.000 | 106.000 |");
  }

  @Test
  void keepsEarlierRowsOnlyOfTheSameBuild(@TempDir Path directory) throws IOException {
    Path page = directory.resolve("benchmark-results.md");
    Publication.update(directory, latencies("a", "paced-1k", 2));
    Publication.update(directory, latencies("a", "fleet", 2));
    assertThat(page)
        .content()
        .contains("`fleet`", "| `paced-1k` | latency p99, ms | 1.000 | 106.000 |");

    Publication.update(directory, latencies("b", "fleet", 2));
    assertThat(page).content().contains("`fleet`").doesNotContain("paced-1k");
  }

  @Test
  void eachRowStatesItsRuns(@TempDir Path directory) throws IOException {
    for (String row : List.of("paced-1k", "fleet", "fetch")) {
      Report one = latencies("a", row, 2);
      Publication.update(directory, new Report(Map.of("runs", row), one.brokers(), one.rows()));
    }
    assertThat(directory.resolve("benchmark-results.md"))
        .content()
        .contains("- runs: quiet ones, in turns; each workload has their number\n")
        .contains("- `paced-1k`, 1 run:", "- `fetch`, 1 run:");
  }

  private static Report latencies(String build, String row, double jitPercent) {
    List<RunLog> logs = List.of(new RunLog(0.1), new RunLog(0.1));
    var run = new Measurement(Map.of(Metric.JIT_PERCENT, jitPercent), 0, "");
    logs.getFirst().add(run.with(Metric.P99_MS, 1));
    logs.getLast().add(run.with(Metric.P99_MS, 106).noting("p99 106 ms"));
    return new Report(
        Map.of("build", build),
        List.of("millrace", "kafka"),
        List.of(new Report.Row(row, "", logs)));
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
