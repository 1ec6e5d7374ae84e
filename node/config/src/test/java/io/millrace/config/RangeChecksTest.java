package io.millrace.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RangeChecksTest {

  @ParameterizedTest
  @CsvSource({
    "broker.heartbeat.interval.ms, 1, 0, at least 1",
    "broker.heartbeat.interval.ms, 8999, 9000, broker.session.timeout.ms=9000",
    "controller.quorum.fetch.timeout.ms, 50, 49, at least 50",
    "controller.quorum.election.timeout.ms, 300000, 1073741824, at most 300000",
    "log.flush.interval.ms, 0, -1, at least 0",
    "offsets.topic.segment.bytes, 1048576, 1, at least 1048576",
    "group.coordinator.append.linger.ms, 4999, 5000, offsets.commit.timeout.ms=5000"
  })
  void aValueBeyondItsLimitStartsWithAWarning(
      String key, String within, String beyond, String limit) throws InvalidConfiguration {
    assertThat(warnings(key, within)).isEmpty();
    assertThat(warnings(key, beyond)).singleElement().asString().contains(key, limit);
  }

  @ParameterizedTest
  @CsvSource({
    "controller.quorum.election.timeout.ms, 2147483647, at most 300000",
    "controller.quorum.append.linger.ms, 60001, at most 1000"
  })
  void aValueWithWhichNoControllerRunsIsRefused(String key, String value, String limit) {
    assertThatThrownBy(() -> NodeConfig.parse(Map.of(key, value)))
        .isInstanceOf(InvalidConfiguration.class)
        .hasMessageContainingAll(key, limit);
  }

  private static List<String> warnings(String key, String value) throws InvalidConfiguration {
    return NodeConfig.parse(Map.of(key, value)).warnings().stream()
        .filter(warning -> warning.startsWith(RangeChecks.WARNING))
        .toList();
  }
}
