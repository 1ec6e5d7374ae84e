package io.millrace.network.request.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Objects;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

class LoopTrafficTest {

  private final LoopTraffic traffic = new LoopTraffic();

  @Test
  void countsRequestsAndTheTimeToTheirAnswers() {
    traffic.onRequest(ApiKeys.FETCH.id, (short) 12, 100);
    traffic.onRequest(ApiKeys.FETCH.id, (short) 17, 50);
    traffic.onFailure(ApiKeys.FETCH.id);
    traffic.onAnswer(ApiKeys.FETCH.id, 1_000, 0, 0, 0);
    traffic.onAnswer(ApiKeys.FETCH.id, 1_001_000, 0, 0, 0);
    assertThat(traffic.hasAnswers()).isTrue();
    traffic.endStep(1_002_000);

    ApiTraffic fetch = Objects.requireNonNull(traffic.copy().of(ApiKeys.FETCH));
    assertThat(traffic.hasAnswers()).isFalse();
    assertThat(fetch.requests()).isEqualTo(2);
    assertThat(fetch.requestBytes()).isEqualTo(150);
    assertThat(fetch.failures()).isEqualTo(1);
    assertThat(fetch.answers()).isEqualTo(2);
    assertThat(fetch.nanos()).isEqualTo(1_001_000 + 1_000);
    assertThat(fetch.times().of(1)).isEqualTo(1);
    assertThat(fetch.times().of(10)).isEqualTo(1);
    assertThat(traffic.of(ApiKeys.PRODUCE)).isNull();
  }

  @Test
  void copiesOfLoopsAddUp() {
    traffic.onRequest(ApiKeys.PRODUCE.id, (short) 9, 1);
    LoopTraffic sum = traffic.copy();
    sum.add(traffic.copy());

    assertThat(Objects.requireNonNull(sum.of(ApiKeys.PRODUCE)).requests()).isEqualTo(2);
    assertThat(Objects.requireNonNull(traffic.of(ApiKeys.PRODUCE)).requests()).isEqualTo(1);
  }

  @Test
  void aStepMayGiveManyAnswers() {
    for (int i = 0; i < 1_000; i++) {
      traffic.onAnswer(ApiKeys.PRODUCE.id, i, 0, 0, 0);
    }
    traffic.endStep(2_000);

    assertThat(Objects.requireNonNull(traffic.of(ApiKeys.PRODUCE)).answers()).isEqualTo(1_000);
  }

  @Test
  void aFollowersFetchIsNoConsumers() {
    traffic.onRequest(LoopTraffic.FOLLOWER_FETCH, (short) 17, 100);
    traffic.onRequest(ApiKeys.FETCH.id, (short) 12, 10);

    assertThat(Objects.requireNonNull(traffic.followers()).requests()).isEqualTo(1);
    assertThat(Objects.requireNonNull(traffic.of(ApiKeys.FETCH)).requests()).isEqualTo(1);
    ApiTraffic all = Objects.requireNonNull(traffic.fetches());
    assertThat(all.requests()).isEqualTo(2);
    assertThat(all.requestBytes()).isEqualTo(110);
    assertThat(all.requests(17)).isEqualTo(1);
  }

  @Test
  void whatAnAnswerWaitedForIsNotLocal() {
    traffic.onAnswer(ApiKeys.PRODUCE.id, 1, 0, 20_000, 0);
    traffic.endStep(5_000_001);
    traffic.onAnswer(ApiKeys.PRODUCE.id, 5_000_001, 0, 0, 0);
    traffic.endStep(5_030_001);

    ApiTraffic produce = Objects.requireNonNull(traffic.of(ApiKeys.PRODUCE));
    assertThat(produce.localTimes().quantile(1)).isLessThan(40);
    assertThat(produce.remoteTimes().quantile(1)).isGreaterThan(4_000);
    assertThat(produce.remoteTimes().count()).isEqualTo(2);
  }
}
