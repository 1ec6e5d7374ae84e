package io.millrace.linking.mirror;

import static io.millrace.linking.mirror.RecoveryPoints.NEVER;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RecoveryPointsTest {
  private static final long SECOND = 1_000_000_000L;

  private final RecoveryPoints points = new RecoveryPoints();

  @Test
  void aCutBelowTheFirstCompleteLogHasNoRecoveryPoint() {
    points.onFetched(10, NEVER, 5);

    assertThat(points.at(5, SECOND)).isEqualTo(NEVER);
    assertThat(points.at(10, SECOND)).isEqualTo(SECOND);
  }

  @Test
  void aBlockedCutKeepsItsRecoveryPoint() {
    points.onFetched(0, NEVER, 0);
    for (long end = 1; end < 1_000; end++) {
      long cut = Math.min(end - 1, 100);
      points.onFetched(end, (end - 1) * SECOND, cut);

      assertThat(points.at(cut, end * SECOND)).isEqualTo(cut * SECOND);
    }
    assertThat(points.at(500, 999 * SECOND)).isBetween(100 * SECOND, 500 * SECOND);
  }
}
