package io.millrace.simulation;

import static io.millrace.simulation.SharedLoader.RUNS;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A cluster that lives for days forgets what it may, no earlier, and does not grow.
@Tag("slow")
class DaysTest {

  private static final long DAY_MS = Duration.ofDays(1).toMillis();
  private static final long SHORT_DAY_MS = Duration.ofMinutes(15).toMillis();

  /// The nightly run (`-Psim-long`) has true days, and the default settings with them.
  @Test
  void whatHasItsTimeGoesAndWhatIsUsedStays() {
    boolean night = Long.getLong("simulation.virtual.days", 0) > 0;
    List<String> days = RUNS.days(1, night ? DAY_MS : SHORT_DAY_MS);
    assertThat(days).hasSize(8);
    days.forEach(System.out::println);
  }
}
