package io.millrace.management.hot;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TrafficQuestionTest {

  @Test
  void aResourceNamesATopicOrNone() {
    assertThat(TrafficQuestion.of("flights/traffic"))
        .isEqualTo(new TrafficQuestion.OfTopic("flights"));
    assertThat(TrafficQuestion.of("/traffic")).isEqualTo(new TrafficQuestion.AllHot());
    assertThat(TrafficQuestion.of(TrafficQuestion.HOT_HERE))
        .isEqualTo(new TrafficQuestion.HotHere());
    assertThat(TrafficQuestion.of(TrafficQuestion.here("flights", 300_000)))
        .isEqualTo(new TrafficQuestion.OfTopicHere("flights", 300_000));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "flights",
        "",
        "traffic",
        "flights/",
        "flights/traffics",
        "flights/traffic/",
        "/traffic/x",
        "flights/traffic/-1",
        "flights/traffic/9999999999999999999999",
        "a/b/traffic"
      })
  void otherNamesAreSettings(String name) {
    assertThat(TrafficQuestion.of(name)).isNull();
  }
}
