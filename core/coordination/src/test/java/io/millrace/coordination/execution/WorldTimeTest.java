package io.millrace.coordination.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.runtime.Clock;
import org.junit.jupiter.api.Test;

class WorldTimeTest {
  private static final long START_MS = 1_800_000_000_000L;

  private long wallMs = START_MS;
  private boolean compared;

  private final WorldTime time =
      new WorldTime(
          new Clock() {
            @Override
            public long wallMs() {
              return wallMs;
            }

            @Override
            public long comparedMs() {
              return compared ? wallMs : UNVERIFIED;
            }

            @Override
            public long nanos() {
              return 0;
            }
          });

  @Test
  void aSmallStepBackBeforeTheFirstComparisonIsNotFollowed() {
    assertThat(time.milliseconds()).isEqualTo(START_MS);

    wallMs -= 6_000;
    assertThat(time.milliseconds()).isEqualTo(START_MS);

    compared = true;
    assertThat(time.milliseconds()).isEqualTo(START_MS);
  }

  @Test
  void aWrongTimeAtStartupIsNoLowerBound() {
    assertThat(time.milliseconds()).isEqualTo(START_MS);

    wallMs -= 3_600_000;
    compared = true;

    assertThat(time.milliseconds()).isEqualTo(wallMs);
  }
}
