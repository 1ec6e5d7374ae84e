package io.millrace.simulation.explore;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class PairCoverageTest {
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
