package io.millrace.network.request.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.runtime.Application;
import io.millrace.runtime.ClientCounts;
import org.junit.jupiter.api.Test;

class ApplicationUsageTest {
  private static final long SECOND = 1_000_000_000L;

  @Test
  void ratesFollowTheLastTwentySecondsAndTotalsRemain() {
    var usage = new ApplicationUsage(Application.UNKNOWN);
    for (int second = -30; second < 35; second++) {
      usage.onRequest(100, second * SECOND);
    }

    assertThat(usage.snapshot(35 * SECOND).perMinute().requests()).isEqualTo(60);
    assertThat(usage.snapshot(55 * SECOND).perMinute()).isEqualTo(ClientCounts.ZERO);
    assertThat(usage.snapshot(55 * SECOND).total().bytesIn()).isEqualTo(6_500);
  }
}
