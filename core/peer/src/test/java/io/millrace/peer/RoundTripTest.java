package io.millrace.peer;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class RoundTripTest {

  private static final long MS = 1_000_000;

  private final RoundTrip link = new RoundTrip();

  @Test
  void settlesAtWhatTheLinkTakes() {
    for (int i = 0; i < 50; i++) {
      link.answered(1_000 * MS, 0);
    }
    assertThat(link.usualNanos()).isEqualTo(1_000 * MS);
    assertThat(link.longestNanos()).isBetween(1_000 * MS, 1_010 * MS);
  }

  @Test
  void oneLateAnswerRaisesWhatIsExpectedForAWhile() {
    for (int i = 0; i < 50; i++) {
      link.answered(2 * MS, 0);
    }
    link.answered(900 * MS, 0);
    assertThat(link.longestNanos()).isGreaterThan(900 * MS);
    for (int i = 0; i < 20; i++) {
      link.answered(2 * MS, 0);
    }
    assertThat(link.longestNanos()).isLessThan(100 * MS);
  }

  @Test
  void theTimeThatARequestWasHeldIsNotTheLinks() {
    link.answered(340 * MS, 333 * MS);
    assertThat(link.usualNanos()).isEqualTo(7 * MS);
    link.answered(100 * MS, 333 * MS);
    assertThat(link.usualNanos()).isEqualTo(7 * MS);
  }

  @Test
  void aProcessThatWasFrozenTeachesLittle() {
    link.answered(600_000 * MS, 0);
    assertThat(link.usualNanos()).isEqualTo(5_000 * MS);
  }
}
