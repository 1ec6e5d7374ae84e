package io.millrace.simulation;

import static io.millrace.simulation.SharedLoader.RUNS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Replication over 120 ms, in virtual time.
class LongLinkTest {

  @ParameterizedTest
  @ValueSource(strings = {"1", "1000000"})
  void aPipelinedWriteTakesOneRoundTrip(String flushMessages) {
    double[] result =
        RUNS.longLink(
            1,
            Map.of(
                "log.flush.interval.messages", flushMessages, "replica.lag.time.max.ms", "1500"));

    assertThat(result[0]).as("round trips").isBetween(1.0, 1.1);
    assertThat(result[1]).as("MB/s").isGreaterThan(35);
    assertThat(result[2]).as("ISR changes").isZero();
  }

  @Test
  void withoutPipeliningAFollowerGetsOneResponsePerRoundTrip() {
    double[] result =
        RUNS.longLink(
            1,
            Map.of("replica.fetch.pipelining.enable", "false", "replica.lag.time.max.ms", "30000"));

    assertThat(result[0]).as("round trips").isBetween(1.3, 2.0);
    assertThat(result[1]).as("MB/s").isBetween(5.0, 9.0);
  }
}
