package io.millrace.replication.fetcher;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class FetchWindowTest {
  private static final long MS = 1_000_000L;

  private final FetchWindow window = new FetchWindow();
  private long now;

  private void exchange(long roundTripMs, long heldMs, int bytes) {
    FetchWindow.Sent sent = window.onRequest(now);
    now += (roundTripMs + heldMs) * MS;
    window.onResponse(sent, heldMs * MS, bytes, now);
    window.onRecords(now);
    window.onRequest(now);
  }

  @Test
  void pacesALongLinkWhileRecordsFlow() {
    exchange(160, 500, 100);

    assertThat(window.delayNanos(1, now)).isEqualTo(10 * MS);
    assertThat(window.delayNanos(FetchWindow.MAX_IN_FLIGHT - 1, now)).isNegative();
    assertThat(window.delayNanos(1, now + 2_000 * MS)).isNegative();
  }

  @Test
  void aNarrowLinkGetsFewRequests() {
    exchange(160, 0, 100);
    exchange(2_000, 0, 256 << 10);
    assertThat(window.maxInFlight()).isEqualTo(2);

    exchange(160, 0, 100);
    assertThat(window.maxInFlight()).isEqualTo(FetchWindow.MAX_IN_FLIGHT);
  }

  @Test
  void aStallDoesNotMakeAShortLinkLong() {
    exchange(1, 0, 100);
    exchange(2_000, 0, 100);

    assertThat(window.delayNanos(1, now)).isNegative();
  }

  @Test
  void aShortLinkIsPacedOnlyAfterTenSecondsOfLongRoundTrips() {
    exchange(1, 0, 100);
    for (int i = 0; i < 100; i++) {
      exchange(100, 0, 100);
      assertThat(window.delayNanos(1, now)).isNegative();
    }

    exchange(100, 0, 100);

    assertThat(window.delayNanos(1, now)).isPositive();
  }

  @Test
  void theRequestSizeFollowsTheDeliveryRateWithinBounds() {
    exchange(160, 0, 8 << 20);
    assertThat(window.requestBytes()).isEqualTo(1 << 20);

    exchange(160, 0, 100 << 20);
    assertThat(window.requestBytes()).isEqualTo(FetchWindow.MAX_REQUEST_BYTES);

    for (int i = 0; i < 50; i++) {
      exchange(1_600, 0, 8 << 20);
    }
    assertThat(window.requestBytes()).isEqualTo(FetchWindow.MIN_REQUEST_BYTES);
  }
}
