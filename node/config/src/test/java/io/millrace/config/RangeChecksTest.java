package io.millrace.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RangeChecksTest {

  @ParameterizedTest
  @CsvSource({
    "broker.heartbeat.interval.ms, 1, 0, at least 1",
    "broker.heartbeat.interval.ms, 8999, 9000, broker.session.timeout.ms=9000",
    "controller.quorum.fetch.timeout.ms, 50, 49, at least 50",
    "controller.quorum.election.timeout.ms, 300000, 2147483647, at most 300000",
    "offsets.topic.segment.bytes, 1048576, 1, at least 1048576",
    "group.coordinator.append.linger.ms, 4999, 5000, offsets.commit.timeout.ms=5000"
  })
  void aValueWithWhichNoNodeWorksIsRefusedWithItsLimit(
      String key, String accepted, String refused, String limit) {
    assertThat(check(key, accepted).list()).isEmpty();
    assertThat(check(key, refused).list())
        .singleElement()
        .satisfies(problem -> assertThat(problem.describe()).contains(key, limit));
  }

  private static Problems check(String key, String value) {
    var values =
        new KafkaValues(
            Map.of(
                "process.roles",
                "broker,controller",
                "node.id",
                "1",
                "controller.listener.names",
                "CONTROLLER",
                key,
                value));
    var problems = new Problems();
    RangeChecks.run(values, new Roles(true, true), problems);
    return problems;
  }
}
