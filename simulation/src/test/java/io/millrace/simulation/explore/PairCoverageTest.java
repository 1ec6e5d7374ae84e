package io.millrace.simulation.explore;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.simulation.generator.Programs;
import io.millrace.simulation.program.Program;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PairCoverageTest {
  @Test
  void prefersTheProgramWithAMissingPair() {
    var coverage = new PairCoverage();
    coverage.add(List.of("single", "replicas", "plain"));
    List<Program> programs =
        Stream.of("plain", "copier")
            .map(client ->
                Programs.parse(
                    "scenario nodes=3\ntopic events partitions=4\nclient " + client + " events"))
            .toList();
    assertThat(coverage.select(programs)).isEqualTo(1);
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
