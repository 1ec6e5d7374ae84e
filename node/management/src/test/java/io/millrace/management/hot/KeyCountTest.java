package io.millrace.management.hot;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class KeyCountTest {

  private final KeyCount count = new KeyCount();

  @Test
  void theBusiestKeysAreFoundAmongMoreThanItRemembers() {
    for (int i = 0; i < 100_000; i++) {
      count.add(RecordKey.of("rare-" + i), 10);
      if (i % 10 == 0) {
        count.add(RecordKey.of("busy"), 50);
      }
    }

    assertThat(count.busiest().getFirst().key()).isEqualTo(RecordKey.of("busy"));
    assertThat((double) count.busiest().getFirst().bytes() / count.bytes()).isBetween(0.31, 0.36);
  }

  @Test
  void keysThatAreTooSmallToListStillCountAsKeys() {
    for (int i = 0; i < 120_000; i++) {
      count.add(RecordKey.of("small-" + i % 2_000), 10);
    }
    count.addOther(7);

    assertThat(count.keyedBytes()).isEqualTo(1_200_000);
    assertThat(count.bytes()).isEqualTo(1_200_007);
  }

  @Test
  void keysOfTheLastHourLeave() {
    count.add(RecordKey.of("old"), 10);
    count.turn();
    count.add(RecordKey.of("new"), 5);
    assertThat(count.busiest()).extracting(KeyTraffic::bytes).containsExactly(10L, 5L);

    count.turn();
    assertThat(count.busiest()).extracting(KeyTraffic::key).containsExactly(RecordKey.of("new"));
    assertThat(count.bytes()).isEqualTo(5);
  }
}
