package io.millrace.simulation.generator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.simulation.operator.Command;
import io.millrace.simulation.program.ClientKind;
import io.millrace.simulation.program.Program;
import io.millrace.simulation.program.Step;
import io.millrace.simulation.scenario.FaultKind;
import io.millrace.simulation.scenario.Words;
import io.millrace.simulation.scenario.Workload;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ProgramsTest {
  private static Stream<Program> programs(String scenario) {
    return LongStream.range(0, 150).mapToObj(seed -> Programs.of(seed, scenario));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "faults=all workloads=all",
        "topology=chain faults=all workloads=mixed,operator",
        "nodes=1 seconds=1 clusters=3",
        "seconds=1 workloads=mixed,tiered faults=restore-cluster,lost-catalog",
        "workloads=background,mixed"
      })
  void aGeneratedProgramIsReadBackUnchanged(String scenario) {
    programs(scenario)
        .forEach(program -> assertThat(Programs.parse(program.toString())).isEqualTo(program));
  }

  @Test
  void linkedClustersGetEveryFaultAndEveryCommand() {
    assertThat(
            programs("clusters=2 faults=all workloads=tiered,operator")
                .flatMap(it -> it.steps().stream())
                .map(Step::action)
                .distinct())
        .containsAll(FaultKind.general().stream().map(Words::of).toList())
        .containsAll(Command.ALL.stream().map(Command::name).toList());
  }

  @Test
  void someLinksArePausedAndCatchUpInSmallFetches() {
    assertThat(programs("clusters=2 seconds=16 faults=none").filter(Program::smallFetches))
        .isNotEmpty()
        .allSatisfy(program ->
            assertThat(program.steps())
                .map(Step::action)
                .containsExactly("links/pause", "links/resume"));
  }

  @Test
  void tieredClustersOftenGetAFaultBeforeTheirRestoreAndAnotherAfterIt() {
    assertThat(programs("seconds=20 workloads=mixed,tiered faults=restore-cluster,lost-catalog"))
        .filteredOn(program -> {
          Step first = program.steps().getFirst();
          long endNanos = first.atNanos() + first.options().nanos("for");
          return first.action().equals("restore-cluster")
              && program.steps().stream().skip(1).anyMatch(it -> it.atNanos() < endNanos)
              && program.steps().getLast().atNanos() > endNanos;
        })
        .hasSizeGreaterThan(45);
  }

  @Test
  void namedWorkloadsMeetOnALinkedTopic() {
    Program program = Programs.of(1, "clusters=2 workloads=tiered,queue,transactions,hostile");

    assertThat(program.topics()).isNotEmpty().allMatch(Program.SharedTopic::isTiered);
    assertThat(program.clients())
        .extracting(Program.Client::kind)
        .contains(ClientKind.SHARE_CONSUMER, ClientKind.COPIER)
        .doesNotContain(ClientKind.CONSUMER);
    assertThat(program.scenario().workloads()).contains(Workload.HOSTILE);
  }

  @ParameterizedTest
  @CsvSource({
    "step 1 at 1 east quake, neither a fault nor a command",
    "step 1 at 1 west wan-cut for=1, the clusters are",
    "step 1 at 99 east delete-topics topic=a, last second",
    "step 1 at 1 east delete-topics, expected arguments",
    "step 1 at 1 east kill node=4 other=1 for=1 detail=0, from 1 to 3",
    "step 1 at 1 east kill node=1 other=2 for=1 detail=0 fro=9, expected the arguments node",
    "step 1 at 1 east kill node=one other=2 for=1 detail=0, node: ",
    "step 1 at 1 east wan-cut for=1 to=west, expected the arguments for",
    "step 1 at 1 east elect-leaders topic=events partition=0 type=best, preferred|unclean",
    "step 1 at 1 east delete-records topic=events partition=-1 offset=0, partition=0",
    "step 1 at 1 east create-partitions topic=events partitions=9999999999, partitions: ",
    "step 1 at 1 east alter-partition-reassignments topic=events partition=0 replicas=a, replicas=",
    "run seed=99999999999999999999 loops=1 round-trip-ms=1, 64-bit",
    "topic other partitions=4 retention=1, not a topic setting",
    "topic other partitions=4 retention.ms=soon, retention.ms",
    "topic bait partitions=4, is taken",
    "step 1 at 1 east wan-cut for=1, needs linked clusters",
    "client copier missing, no topic",
    "client guest events pipelined, no such variant",
    "hello, expected run"
  })
  void anInvalidLineIsNamed(String line, String message) {
    assertThatThrownBy(
            () -> Programs.parse("scenario faults=kill\ntopic events partitions=4\n" + line))
        .hasMessageStartingWith("line 3: ")
        .hasMessageContaining(message);
  }

  @Test
  void aListedLossOfTheCatalogNeedsNoTieredTopic() {
    String text =
        """
        scenario faults=lost-catalog
        topic events partitions=4
        step 1 at 1 east lost-catalog detail=0 for=1 node=1 other=2
        """;
    assertThat(Programs.parse(text).toString()).contains("east lost-catalog");
  }

  @ParameterizedTest
  @CsvSource({
    "workloads=operator, only generate",
    "topology=chain clusters=2, has 3 clusters",
    "nodes=1 nodes=3, repeats"
  })
  void aScenarioLineHasNoIgnoredOption(String words, String message) {
    assertThatThrownBy(() -> Programs.parse("scenario " + words))
        .hasMessageStartingWith("line 1: ")
        .hasMessageContaining(message);
  }
}
