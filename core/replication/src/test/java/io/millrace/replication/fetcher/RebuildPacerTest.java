package io.millrace.replication.fetcher;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RebuildPacerTest {
  private static final long MS = 1_000_000;

  private final RebuildPacer pacer = new RebuildPacer();

  @Test
  void slowerAppendsCauseLongerPausesAndShortOnesAddUp() {
    assertThat(pause(3 * MS, 100, 0)).isEqualTo(3 * MS);
    assertThat(pause(30 * MS, 100, 0)).isEqualTo(30 * MS);
    assertThat(pause(MS / 2, 100, 0)).isZero();
    assertThat(pause(MS / 2, 100, 0)).isEqualTo(MS);
    assertThat(pacer.maxResponseBytes()).isEqualTo(RebuildPacer.RESPONSE_BYTES);
  }

  @Test
  void aCopyThatDoesNotGainOnItsLeaderIsNotLimited() {
    pause(MS, 100, 0);
    assertThat(pause(10 * MS, 100, 100)).isZero();
    assertThat(pacer.maxResponseBytes()).isEqualTo(Integer.MAX_VALUE);
  }

  /// An append of 1,000 offsets takes 10 ms, and producers use 95 % of that capacity.
  @Test
  void aCopyEndsUnderALoadCloseToTheCapacity() {
    long lag = 100_000;
    long elapsedNanos = 10 * MS;
    for (int response = 0; lag > 0 && response < 100_000; response++) {
      long produced = elapsedNanos * 95 / MS;
      lag += produced - 1_000;
      elapsedNanos = 10 * MS + pause(10 * MS, 1_000, produced);
    }
    assertThat(lag).isNotPositive();
  }

  private long pause(long appendNanos, long copied, long produced) {
    pacer.onAppended(appendNanos, copied, produced);
    return pacer.onResponseRead();
  }
}
