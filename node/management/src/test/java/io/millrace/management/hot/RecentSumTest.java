package io.millrace.management.hot;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RecentSumTest {

  @Test
  void whatIsOlderThanTwoHalvesIsNoNews() {
    RecentSum sum = new RecentSum();
    sum.update(100);
    sum.turn();
    sum.update(130);
    assertThat(sum.sum()).isEqualTo(130);

    sum.turn();
    sum.update(135);
    assertThat(sum.sum()).isEqualTo(35);

    sum.turn();
    sum.turn();
    assertThat(sum.sum()).isZero();
    assertThat(sum.hasCounted()).as("it is kept while it rests").isTrue();
  }

  @Test
  void aRestartForgetsBothHalves() {
    RecentSum sum = new RecentSum();
    sum.update(100);
    sum.turn();
    sum.update(130);

    sum.restart();
    sum.update(135);
    assertThat(sum.sum()).isEqualTo(5);

    sum.turn();
    assertThat(sum.sum()).isEqualTo(5);
  }
}
