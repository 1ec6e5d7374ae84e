package io.millrace.directories.scrub;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ScrubRateTest {
  private static final long HOUR_MS = 3_600_000;

  @ParameterizedTest
  @ValueSource(ints = {0, 72})
  void aPassOver23TerabytesFitsTheDefaultInterval(int downtimeHours) {
    long total = 23_000_000_000_000L;
    long intervalMs = ScrubSettings.DEFAULTS.intervalMs();
    long elapsedMs = downtimeHours * HOUR_MS;
    for (long remaining = total; remaining > 0; elapsedMs += HOUR_MS) {
      remaining -=
          (long) (3_600 * ScrubPasses.requiredRate(intervalMs, elapsedMs, total, remaining));
    }
    assertThat(elapsedMs).isBetween(intervalMs * 3 / 4, intervalMs);
  }
}
