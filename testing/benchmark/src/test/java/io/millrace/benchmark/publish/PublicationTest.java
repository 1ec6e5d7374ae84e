package io.millrace.benchmark.publish;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.plot.TimePlot;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PublicationTest {
  private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
  private static final Map<String, String> BUILD = Map.of("build", "a");
  private static final PublishedRow TLS = row("production");

  @TempDir Path directory;

  /// After a change of the layout, `-Dreference.update=true` writes them again from the data.
  @Test
  void theManualAndTheReadmeShowThePublishedData() throws IOException {
    Publication published = Publication.read(ROOT.resolve("docs/reference"));

    assertThat(published.page()).doesNotContain("quick: a look", "defaults: changed");
    assertThat(published.generatedFiles()).hasSize(3).containsKey(ROOT.resolve("README.md"));
    for (var file : published.generatedFiles().entrySet()) {
      if (Boolean.getBoolean("reference.update")) {
        Files.writeString(file.getKey(), file.getValue());
      }
      assertThat(file.getKey())
          .as("only millrace bench --publish may change this")
          .hasContent(file.getValue());
    }
  }

  @Test
  void theReadmeGetsThePagesCellsAndKeepsItsOtherText() throws IOException {
    Path readme = directory.resolve("README.md");
    Files.writeString(
        readme, "before\n" + Publication.BEGIN + "stale\n" + Publication.END + "after\n");
    Path docs = Files.createDirectory(directory.resolve("docs"));

    Publication.open(docs, BUILD).add(result(TLS, 30, 7.126, 1));

    String cells = "| latency p99 at 500/s, ms | 7.13 | 7.13 | 7.13 † |";
    assertThat(docs.resolve("benchmark-results.md"))
        .content()
        .contains("| `production` " + cells, "† JIT");
    assertThat(docs.resolve("benchmark-results.svg")).content().contains("kafka: 7.13 †");
    assertThat(readme)
        .content()
        .startsWith("before\n")
        .contains(TLS.summary() + " " + cells, "highest rate, 1/s | 4,320 |", "plaintext")
        .doesNotContain("stale")
        .endsWith("after\n");
  }

  @Test
  void aRepeatedRowListsItsEarlierRunsAsDiscarded() throws IOException {
    Publication.open(directory, BUILD).add(result(TLS, 3));
    Publication.open(directory, BUILD).add(result(TLS, 8));

    assertThat(Publication.read(directory).page())
        .contains("| 8 | 8 | 8 † |")
        .contains(
            "- `production`, kafka at 500/s: the complete row was run again on request (records 500 1/s, latency p99 3 ms)");
  }

  @Test
  void onlyTheSameBuildContinuesAPublication() throws IOException {
    List<PublishedRow> rows = List.of(row("million"), TLS);
    Publication publication = Publication.open(directory, BUILD);
    publication.add(result(TLS, 3));
    publication.add(RowResult.of(row("million"), result(TLS, 3).attempts().subList(0, 4)));

    assertThat(Publication.open(directory, BUILD).incomplete(rows)).containsExactly(row("million"));
    assertThat(Publication.open(directory, Map.of("build", "b")).incomplete(rows)).isEqualTo(rows);
  }

  @Test
  void aRowIsIncompleteIfABrokerFallsBehindAtTheCommonRate() throws IOException {
    Publication publication = Publication.open(directory, BUILD);
    publication.add(result(TLS, 1_500));

    assertThat(publication.incomplete(List.of(TLS))).containsExactly(TLS);
    publication.add(result(TLS, 8));
    assertThat(publication.page()).contains("the row lacked a figure, so it was run again");
  }

  @Test
  void theStoredLatencyOfEachSecondIsPlotted() throws IOException {
    double[] p99Ms = {10, Double.NaN, 1_000, 1};
    Measurement run =
        new Measurement(Map.of(Metric.P99_MS, 900.0), 0, "")
            .withLatency(new TimePlot("p99", "ms", true, 1, p99Ms, List.of()));
    Publication.open(directory, BUILD)
        .add(
            RowResult.of(
                row("node-restart"), List.of(Attempt.counted("kafka", Step.FIXED, 0, run))));

    assertThat(
            Publication.read(directory)
                .generatedFiles()
                .get(directory.resolve("benchmark-results.svg")))
        .containsPattern("points='290,\\d+ 475,\\d+ 567,\\d+'");
  }

  /// Kafka is still compiling.
  private static RowResult result(PublishedRow row, double... p99sMs) {
    List<Attempt> attempts = new ArrayList<>();
    for (String broker : row.brokers()) {
      for (double ms : p99sMs) {
        Measurement run =
            RatesTest.run(500, 500)
                .with(Metric.P99_MS, ms)
                .with(Metric.JIT_PERCENT, broker.equals("kafka") ? 20 : 1);
        attempts.add(Attempt.counted(broker, Step.COMMON, 500, run));
        attempts.add(Attempt.counted(broker, Step.HIGHEST, 0, RatesTest.run(9_000, 4_321)));
      }
    }
    return RowResult.of(row, attempts);
  }

  private static PublishedRow row(String name) {
    return PublishedRows.ALL.stream().filter(it -> it.name().equals(name)).findAny().orElseThrow();
  }
}
