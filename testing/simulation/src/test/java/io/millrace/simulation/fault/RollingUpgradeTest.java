package io.millrace.simulation.fault;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RollingUpgradeTest {

  private static List<Map<String, String>> choices(boolean quickDisks) {
    return IntStream.range(0, 2_000)
        .mapToObj(choice -> RollingUpgrade.choose(quickDisks, choice))
        .toList();
  }

  /// Followers fall behind for good where the disk cannot do what the settings ask for.
  @Test
  void slowDisksAreNotAskedForNewSegmentsAllTheTime() {
    assertThat(choices(true)).anyMatch(chosen -> chosen.containsKey("log.roll.ms"));
    assertThat(choices(false)).noneMatch(chosen -> chosen.containsKey("log.roll.ms"));
  }
}
