package io.millrace.simulation.explore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.millrace.simulation.generator.Effects;
import io.millrace.simulation.generator.Features;
import io.millrace.simulation.generator.Programs;
import io.millrace.simulation.program.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PairCoverageTest {
  @Test
  void targetedProgramsContainEveryValidPair() {
    var coverage = new PairCoverage();
    for (long seed = 0;
        seed < 500 && coverage.select(seed).orElse(null) instanceof Effects effects;
        seed++) {
      Program program = Programs.parse(Programs.around(seed, effects).toString());
      List<String> planned = new ArrayList<>(Features.of(program, _ -> true));
      program.steps().forEach(step -> planned.add(step.action()));
      if (program.has("voter")) {
        planned.addAll(List.of("add-raft-voter", "remove-raft-voter"));
      }
      assertThat(planned).containsAll(effects.names());
      coverage.add(planned);
    }

    assertThat(coverage.lines())
        .anyMatch(line -> line.matches("(\\d+) of \\1 pairs took effect.*"));
  }

  @Test
  void aFileKeepsTheEffectsOfEarlierRuns(@TempDir Path directory) throws IOException {
    var file = new PairFile(directory.resolve("pairs"));
    assertThat(file.open()).isEmpty();
    file.append(List.of("pair", "kill", "kill"));

    assertThat(file.open()).containsExactly(List.of("kill", "pair"));
  }

  @Test
  void aFileWithOtherContentIsRefused(@TempDir Path directory) throws IOException {
    Path notes = Files.writeString(directory.resolve("notes"), "text");

    assertThatIOException().isThrownBy(new PairFile(notes)::open);
    assertThat(notes).hasContent("text");
  }

  @Test
  void namesTheValidPairsThatNeverMet() {
    var coverage = new PairCoverage();

    coverage.add(List.of("pair", "links/failover", "kill"));
    coverage.add(List.of("single", "tiering"));

    assertThat(coverage.lines())
        .anyMatch(line -> line.matches("\\| single \\| 1 of \\d+ \\| kill \\|"))
        .anyMatch(line -> line.matches("4 of \\d+ pairs took effect.* lease, .*"));
  }
}
