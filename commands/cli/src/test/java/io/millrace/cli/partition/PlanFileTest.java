package io.millrace.cli.partition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.toolkit.CommandFailure;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PlanFileTest {

  private static final String PLAN =
      """
      {"version":1,"partitions":[
        {"topic":"größe","partition":0,"replicas":[2,1],"log_dirs":["any","any"]}]}
      """;
  private static final Map<TopicPartition, List<Integer>> READ =
      Map.of(new TopicPartition("größe", 0), List.of(2, 1));

  @TempDir Path directory = Path.of("");

  private Path saved(String text, String charset) throws IOException {
    return Files.write(directory.resolve("plan.json"), text.getBytes(Charset.forName(charset)));
  }

  @ParameterizedTest
  @CsvSource({"UTF-8, ''", "UTF-8, \uFEFF", "UTF-16LE, \uFEFF", "UTF-16BE, \uFEFF"})
  void everyEditorsFileIsTheSamePlan(String charset, String mark) throws IOException {
    assertThat(PlanFile.read(saved(mark + PLAN.replace("\n", "\r\n"), charset))).isEqualTo(READ);
  }

  @Test
  void takesAllThatKafkasToolPrinted() throws IOException {
    String printed =
        "Current partition replica assignment\n"
            + PLAN.replace("[2,1]", "[1,2]")
            + "\nProposed partition reassignment configuration\n"
            + PLAN;

    assertThat(PlanFile.read(saved(printed, "UTF-8"))).isEqualTo(READ);
  }

  @Test
  void takesNumbersThatASpreadsheetMadeText() throws IOException {
    assertThat(PlanFile.read(saved(PLAN.replace("[2,1]", "[\"2\",\" 1\"]"), "UTF-8")))
        .isEqualTo(READ);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{\"partitions\":[{\"topic\":\"t\",\"partition\":0}]};without \"replicas\"",
        "{\"partitions\":[{“topic”:\"t\"}]};line 1, column",
        "{\"partitions\":[{\"topic\":\"t\",\"partition\":1.5,\"replicas\":[1]}]};\"1.5\" is not an integer",
        "{\"partitions\":[{\"topic\":\"t\",\"partition\":1,\"replicas\":[1]},"
            + "{\"topic\":\"t\",\"partition\":1,\"replicas\":[2]}]};t-1 twice",
        ";no list"
      })
  void whatIsDoubtfulIsNamed(String planAndCause) throws IOException {
    int end = planAndCause.lastIndexOf(';');
    Path file = saved(planAndCause.substring(0, end), "UTF-8");

    assertThatThrownBy(() -> PlanFile.read(file))
        .isInstanceOf(CommandFailure.class)
        .hasMessageContaining(planAndCause.substring(end + 1));
  }
}
