package io.millrace.cli.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.toolkit.Json;
import io.millrace.toolkit.load.Step;
import io.millrace.toolkit.load.client.LoadShape;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MergedResultsTest {
  @TempDir Path directory;

  @Test
  void percentilesComeFromAllRecordsAndRatesAddUp() throws IOException {
    LoadReport report = merge(saved("fast", 0, 995, 1_000), saved("slow", 1_000, 5, 2_000));

    assertThat(report.steps.getLast())
        .extracting(Step::rate, Step::p99Ms, Step::p999Ms)
        .containsExactly(1_000.0, 1.0, 2.0);
    assertThat(Stream.of("1k@1.5ms", "1001@1.5ms", "1k@0.9ms"))
        .map(text -> {
          report.expectation = Expectation.parse(text);
          return report.problem().isEmpty();
        })
        .containsExactly(true, false, false);
  }

  @Test
  void ratesOfConsecutiveLoadsDoNotAddUp() throws IOException {
    assertThat(merge(saved("a", 0, 100, 1), saved("b", 10_000, 100, 1)).steps.getLast().rate())
        .isEqualTo(100);
  }

  @Test
  void aFailedLoadFailsTheReport() throws IOException {
    assertThat(merge(edited("true", "false"), saved("b", 0, 1, 1)).problem()).isPresent();
  }

  @Test
  void rejectsRepeatedAndDamagedFiles() throws IOException {
    Path file = saved("a", 0, 1, 1);
    assertThatThrownBy(() -> merge(file, file)).hasMessageContaining("the same load");
    assertThatThrownBy(() -> merge(edited("HIST", "AAAA"))).hasMessageContaining("damaged");
    assertThatThrownBy(() -> merge(edited("lost", "x"))).hasMessageContaining("lost is missing");
    assertThatThrownBy(() -> merge(edited(".+", "$0$0"))).hasMessageContaining("not one JSON");
    assertThatThrownBy(() -> merge(edited(".+", ""))).hasMessageContaining("not the result");
  }

  private static LoadReport merge(Path... files) {
    return new MergedResults(List.of(files)).report();
  }

  private Path edited(String pattern, String replacement) throws IOException {
    Path file = saved("edited", 0, 1, 1);
    return Files.writeString(file, Files.readString(file).replaceFirst(pattern, replacement));
  }

  /// A load of ten seconds.
  private Path saved(String topic, long startMs, long rate, long micros) throws IOException {
    LoadReport report = LoadReport.of(topic, LoadShape.FLEET, 3, Map.of());
    report.steps.add(new Step(rate, 10, 10 * rate, 0, 0, 0, 0, 0, 0, 0, 0, 0));
    report.latencyMicros = new Histogram(3);
    report.latencyMicros.recordValueWithCount(micros, 10 * rate);
    report.latencyMicros.setStartTimeStamp(startMs);
    return Files.writeString(directory.resolve(topic), Json.write(report.json()));
  }
}
