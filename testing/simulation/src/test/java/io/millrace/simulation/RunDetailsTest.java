package io.millrace.simulation;

import static io.millrace.simulation.SharedLoader.RUNS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.event.Level;

class RunDetailsTest {
  private static final String RECORD = "events-idempotent#1";

  private static String program(String settings) {
    return """
    scenario nodes=1 seconds=4 faults=none workloads=none
    topic events partitions=4 segment.ms=500 %s
    client idempotent events
    step 0 at 3 east delete-topics topic=events
    step 1 at 3.5 east trash/purge topic=events
    """
        .formatted(settings);
  }

  private static List<String> history(RunResult result) {
    return result.story().stream().dropWhile(it -> !it.startsWith("history of")).toList();
  }

  private static RunResult explain(String program) {
    return RUNS.explain(RunResult.of(1, program, "Rule: " + RECORD + " is lost", List.of()), null);
  }

  @ParameterizedTest
  @ValueSource(strings = {"producer", "gzip"})
  void theHistoryOfARecordNamesItsBrokerItsFilesAndTheCodeThatRemovedThem(String compression) {
    assertThat(String.join("\n", history(explain(program("compression.type=" + compression)))))
        .containsPattern("broker 1 of east .* acknowledges with offset \\d")
        .containsPattern("east1 +\\+ /data/events-\\d/0+\\.log: write by \\w+\\.")
        .containsPattern("- /data/events-\\d/0+\\.log \\+ \\S+-stray/0+\\.log: rename by ")
        .containsPattern("- \\S+/0+\\.log: delete by .*FolderRemoval")
        .endsWith("ends with no copy");
  }

  @Test
  void theHistoryIncludesTheObjectStore() {
    assertThat(history(explain(program("remote.storage.enable=true"))))
        .anyMatch(it -> it.matches(".* east store \\+ .*: upload by east1"));
  }

  @Test
  void aRecordInTheTopicOfAnIncidentHasAHistoryToo() {
    String program =
        """
        scenario nodes=1 seconds=2 faults=restore-cluster workloads=none
        step 0 at 0 east restore-cluster node=1 other=2 for=0.1 detail=0
        """;
    RunResult result =
        RUNS.runWithDetails(1, program, "restored-n1-0-idempotent-pipelined#1", null);

    assertThat(String.join("\n", result.story()))
        .containsPattern("broker 1 of east .* acknowledges with offset \\d")
        .containsPattern("\\+ /data\\d?/restored-n1-0-\\d/0+\\.log: write by ");
  }

  @Test
  void detailsDoNotChangeTheRun() {
    RunResult plain = RUNS.run(1, program(""));
    RunResult detailed = RUNS.runWithDetails(1, program(""), RECORD, Level.INFO);

    assertThat(detailed.trace()).isEqualTo(plain.trace());
    assertThat(detailed.story()).anyMatch(it -> it.matches(".* s  east1 +INFO .*events.*"));
    assertThat(RUNS.run(1, program("")).story()).isEqualTo(plain.story());
  }
}
