package io.millrace.linking.sync;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Arrays;
import java.util.Map;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.junit.jupiter.api.Test;

class SourceSettingsTest {
  private static final String BEFORE = "message.timestamp.before.max.ms";
  private static final String AFTER = "message.timestamp.after.max.ms";
  private static final String DIFFERENCE = "message.timestamp.difference.max.ms";
  private static final String UNLIMITED = String.valueOf(Long.MAX_VALUE);

  @Test
  void valuesThatOnlyKafka3AcceptsGetTheirNearestEquivalent() {
    assertThat(
            copy(
                ConfigSource.TOPIC_CONFIG,
                "cleanup.policy=compact, compact",
                "segment.bytes=1000",
                "flush.messages=0",
                "message.format.version=2.8"))
        .isEqualTo(
            Map.of("cleanup.policy", "compact", "segment.bytes", "1048576", "flush.messages", "1"));
  }

  @Test
  void aMirrorAcceptsTheSameTimestamps() {
    assertThat(copy(ConfigSource.DEFAULT_CONFIG, DIFFERENCE + "=" + UNLIMITED, "segment.ms=5"))
        .isEqualTo(Map.of(AFTER, UNLIMITED));
    assertThat(
            copy(
                ConfigSource.DEFAULT_CONFIG,
                DIFFERENCE + "=7",
                BEFORE + "=" + UNLIMITED,
                AFTER + "=9"))
        .isEqualTo(Map.of(BEFORE, "7", AFTER, "9"));
  }

  @Test
  void aValueWithoutAnEquivalentIsAnError() {
    assertThatThrownBy(() -> copy(ConfigSource.TOPIC_CONFIG, "cleanup.policy=archive"))
        .hasMessageContainingAll("cleanup.policy=archive", "orders", "--exclude-settings");
  }

  private static Map<String, String> copy(ConfigSource source, String... settings) {
    var described =
        Arrays.stream(settings)
            .map(it -> it.split("="))
            .map(it ->
                new DescribeConfigsResourceResult()
                    .setName(it[0])
                    .setValue(it[1])
                    .setConfigSource(source.id()))
            .toList();
    return new SourceSettings("orders", described)
        .overrides(Map.of(BEFORE, UNLIMITED, AFTER, "3600000"), _ -> true);
  }
}
