package io.millrace.management.metrics.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import org.junit.jupiter.api.Test;

class EndHistoryTest {

  private final EndHistory history = new EndHistory();

  @Test
  void aRecordIsAsOldAsTheLookThatSawItComing() {
    history.note(100, 1_000);
    history.note(100, 5_000);
    history.note(200, 6_000);

    assertThat(history.ageMs(100, 10_000)).isEqualTo(5_000);
    assertThat(history.ageMs(150, 10_000)).isEqualTo(4_500);
    assertThat(history.ageMs(200, 10_000)).isZero();
  }

  @Test
  void whatWasThereBeforeIsAtLeastAsOldAsTheFirstLook() {
    history.note(100, 1_000);

    assertThat(history.ageMs(40, 61_000)).isEqualTo(60_000);
  }

  @Test
  void daysFitIntoAFewEnds() {
    long day = 86_400_000;
    for (long ms = 0; ms <= day; ms += 15_000) {
      history.note(ms, ms);
    }

    assertThat(history.ageMs(day - 60_000, day)).isCloseTo(60_000, within(15_000L));
    assertThat(history.ageMs(day / 2, day)).isCloseTo(day / 2, within(day / 10));
  }

  @Test
  void anotherLogOfTheSameNameBeginsAnew() {
    history.note(1_000, 0);
    history.note(5, 50_000);
    history.note(8, 60_000);

    assertThat(history.ageMs(5, 70_000)).isEqualTo(20_000);
  }
}
