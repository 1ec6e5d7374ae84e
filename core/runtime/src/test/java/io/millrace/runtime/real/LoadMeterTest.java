package io.millrace.runtime.real;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.runtime.LoopLoad;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LoadMeterTest {
  @ParameterizedTest
  @CsvSource({"9, 10, true", "7, 10, false", "600, 1000, true", "2000, 10000, false"})
  void aLoopIsSaturatedIfItIsAlwaysBusyOrBusyAndStalling(
      long turnMs, long periodMs, boolean saturated) {
    var meter = new LoadMeter(0);
    for (long ms = periodMs; ms <= 10_000; ms += periodMs) {
      meter.onTurn((ms - turnMs) * 1_000_000, ms * 1_000_000);
    }
    assertThat(meter.load().isSaturated()).isEqualTo(saturated);

    meter.onTurn(20_000_000_000L, 20_000_000_000L);
    assertThat(meter.load()).isEqualTo(LoopLoad.IDLE);
  }

  @Test
  void theUtilizationFollowsTheLoadWithinATenthOfASecond() {
    var meter = new LoadMeter(0);
    for (long ms = 10; ms <= 100; ms += 10) {
      meter.onTurn((ms - 8) * 1_000_000, ms * 1_000_000);
    }
    assertThat(meter.utilization()).isEqualTo(0.8);

    meter.onTurn(190_000_000, 200_000_000);
    assertThat(meter.utilization()).isEqualTo(0.1);
  }
}
