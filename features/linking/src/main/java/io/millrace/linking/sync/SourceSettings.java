package io.millrace.linking.sync;

import io.millrace.admin.link.LinkSpec;
import io.millrace.metadata.controller.OutdatedSettings;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;

/// Converts the settings of a source topic, which may follow Kafka 3's rules, for its mirror.
record SourceSettings(String topic, List<DescribeConfigsResourceResult> described) {
  /// Also copied if only the brokers' defaults differ: a promoted mirror must keep and accept the
  /// same data.
  private static final List<String> DATA_SETTINGS =
      List.of(
          "retention.*",
          TopicConfig.CLEANUP_POLICY_CONFIG,
          TopicConfig.DELETE_RETENTION_MS_CONFIG,
          TopicConfig.MIN_COMPACTION_LAG_MS_CONFIG,
          TopicConfig.MAX_MESSAGE_BYTES_CONFIG,
          "message.timestamp.*");

  private static final String TIMESTAMP_DIFFERENCE = "message.timestamp.difference.max.ms";
  private static final String UNLIMITED = String.valueOf(Long.MAX_VALUE);

  /// The mirror's topic settings. Those that Kafka 4 does not have are omitted.
  ///
  /// @throws InvalidConfigurationException if a value has no valid equivalent
  Map<String, String> overrides(Map<String, String> defaults, Predicate<String> selected) {
    List<String> explicit =
        described.stream()
            .filter(it -> it.configSource() == ConfigSource.TOPIC_CONFIG.id())
            .map(DescribeConfigsResourceResult::name)
            .toList();
    Map<String, String> overrides = new TreeMap<>();
    effective()
        .forEach((name, value) -> {
          boolean differs =
              LinkSpec.matches(DATA_SETTINGS, name) && !value.equals(defaults.get(name));
          if ((differs || explicit.contains(name))
              && selected.test(name)
              && OutdatedSettings.isKnown(name)) {
            overrides.put(name, upgrade(name, value));
          }
        });
    Map<String, String> invalid = OutdatedSettings.of(overrides);
    if (!invalid.isEmpty()) {
      throw new InvalidConfigurationException(
          "Cannot copy "
              + invalid
              + " to "
              + topic
              + ": not valid in this cluster. Change it at the source, or use --exclude-settings.");
    }
    return overrides;
  }

  private Map<String, String> effective() {
    Map<String, String> values = new TreeMap<>();
    described.stream()
        .filter(it -> it.value() != null)
        .forEach(it -> values.put(it.name(), it.value()));
    if (values.remove(TIMESTAMP_DIFFERENCE) instanceof String difference) {
      // KIP-937: the former setting applies where its replacements have their Kafka 3 default.
      for (String name :
          List.of(
              TopicConfig.MESSAGE_TIMESTAMP_BEFORE_MAX_MS_CONFIG,
              TopicConfig.MESSAGE_TIMESTAMP_AFTER_MAX_MS_CONFIG)) {
        values.merge(name, difference, (own, _) -> own.equals(UNLIMITED) ? difference : own);
      }
    }
    return values;
  }

  private static String upgrade(String name, String value) {
    return switch (name) {
      case TopicConfig.CLEANUP_POLICY_CONFIG ->
          Arrays.stream(value.split(","))
              .map(String::strip)
              .distinct()
              .collect(Collectors.joining(","));
      case TopicConfig.SEGMENT_BYTES_CONFIG -> atLeast(1 << 20, value);
      case TopicConfig.FLUSH_MESSAGES_INTERVAL_CONFIG -> atLeast(1, value);
      default -> value;
    };
  }

  private static String atLeast(long minimum, String value) {
    return String.valueOf(Math.max(minimum, Long.parseLong(value.strip())));
  }
}
