package io.millrace.admin.sizing;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RequestRatesTest {
  /// With three replicas, each of six streams carries 3,000 batches a second.
  private final RequestRates busy = new RequestRates(3, 300, 9_000, 1);

  @Test
  void aBusyStreamSendsAtMostOneFramePerRoundTrip() {
    assertThat(busy.framesPerSecond(3, 2)).isBetween(6 * 1_500.0, 6 * 2_000.0);
    assertThat(busy.framesPerSecond(3, 9))
        .as("two streams per peer")
        .isBetween(12 * 1_200.0, 12 * 1_500.0);
    assertThat(busy.framesPerSecond(1, 2)).isZero();
  }

  @Test
  void aQuietStreamSendsAFrameForEachBatch() {
    assertThat(new RequestRates(3, 300, 1_200, 1).framesPerSecond(3, 2))
        .isBetween(6 * 390.0, 6 * 400.0);
  }

  @Test
  void onlyFewConsumersCombineAppendsInAFetch() {
    assertThat(busy.fetchesPerSecond(300)).isBetween(8_990.0, 9_000.0);
    assertThat(busy.fetchesPerSecond(1)).isBetween(3 * 1_500.0, 3 * 2_000.0);
  }
}
