package io.millrace.benchmark.publish;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RatesTest {
  private final List<Double> offered = new ArrayList<>();

  @Test
  void aWarmUpApproachesTheFullRateWithoutALargeBacklog() throws IOException {
    Rates rates = rates(300);
    for (int i = 0; i < 3; i++) {
      var _ = rates.warmUp(1);
    }
    assertThat(offered).containsExactly(250.0, 500.0, 600.0);
  }

  @Test
  void theHighestRateIsTheOneDeliveredUnderOverload() throws IOException {
    Rates rates = rates(1_000);

    assertThat(rates.highest(1).value(Metric.RECORDS_PER_SECOND)).isEqualTo(1_000);
    assertThat(offered).containsExactly(250.0, 500.0, 1_000.0, 2_000.0);
    assertThat(rates.capacity()).isEqualTo(1_000);
  }

  @Test
  void theCapacityOfASlowBrokerIsMeasuredToo() throws IOException {
    Rates rates = rates(40);
    var _ = rates.highest(1);

    assertThat(offered).containsExactly(250.0, 80.0);
    assertThat(rates.capacity()).isEqualTo(40);
  }

  @Test
  void aHighLatencyDoesNotEndTheSearch() throws IOException {
    var rates = new Rates((rate, _) -> run(0.7 * rate, 600), 1_000);

    assertThat(rates.highest(1).value(Metric.RECORDS_PER_SECOND)).isEqualTo(600);
  }

  @Test
  void aCommonRateIsCarriedAndLeavesIdleTimeApartFromCompilation() {
    Measurement busy = run(100, 100).with(Metric.CPU_PERCENT, 180);

    assertThat(Rates.objection(100, run(100, 50), 0)).hasValue("the broker fell behind");
    assertThat(Rates.objection(100, busy, 2)).isPresent();
    assertThat(Rates.objection(100, busy.with(Metric.JIT_PERCENT, 50), 2)).isEmpty();
  }

  /// A run on a broker with this capacity.
  static Measurement run(double rate, double capacity) {
    return new Measurement(
        Map.of(
            Metric.RECORDS_PER_SECOND, Math.min(rate, capacity),
            Metric.P99_MS, rate <= capacity ? 5.0 : 2_000.0,
            Metric.CPU_PERCENT, 10.0,
            Metric.JIT_PERCENT, 0.0,
            Metric.WAITING_CPU_PERCENT, 0.0,
            Metric.CLIENT_CPU_PERCENT, 10.0),
        0,
        "");
  }

  private Rates rates(double capacity) {
    return new Rates(
        (rate, _) -> {
          offered.add(rate);
          return run(rate, capacity);
        },
        1_000);
  }
}
