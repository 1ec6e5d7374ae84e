package io.millrace.simulation.generator;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.simulation.operator.Command;
import io.millrace.simulation.program.Program;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ShortProgramsTest {
  private static final int SEEDS = 1_024;

  private final ShortPrograms programs = new ShortPrograms(_ -> true);

  @Test
  void aProgramDependsOnlyOnItsSeed() {
    List<Program> inOrder = LongStream.range(1_000, 1_050).mapToObj(programs::of).toList();
    var other = new ShortPrograms(_ -> true);

    assertThat(inOrder.reversed()).allSatisfy(it -> assertThat(other.of(it.seed())).isEqualTo(it));
  }

  @Test
  void programsAreShortAndAreReadBackUnchanged() {
    assertThat(LongStream.range(0, SEEDS).mapToObj(programs::of))
        .allSatisfy(program -> {
          assertThat(Programs.parse(program.toString())).isEqualTo(program);
          assertThat(program.topics()).hasSize(1);
          assertThat(program.steps()).hasSizeBetween(1, 12);
        });
  }

  @Test
  void oneBlockOfSeedsHasEveryEffect() {
    assertThat(
            LongStream.range(0, SEEDS)
                .mapToObj(programs::effects)
                .flatMap(it -> it.names().stream())
                .distinct())
        .containsAll(
            Effects.ALL.stream()
                .filter(it -> !List.of("single", "default-timers").contains(it))
                .toList());
  }

  @Test
  void everyOperationOnATopicMeetsCompactionAndTiering() {
    List<Effects> selected = LongStream.range(0, SEEDS).mapToObj(programs::effects).toList();

    for (Command command : Command.ALL) {
      for (String kind : List.of("compaction", "tiering")) {
        if (command.parameters().has("topic")) {
          assertThat(selected)
              .as("%s with %s", command.name(), kind)
              .anyMatch(it -> it.has(command.name()) && it.has(kind));
        }
      }
    }
  }
}
