package io.millrace.spi;

import io.millrace.admin.change.Rules;
import io.millrace.admin.health.FeatureCheck;
import io.millrace.spi.management.OperationRegistry;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;

/// An optional capability of a cluster. Stateless: the configuration parser, controllers and
/// commands use its declarations without a running broker.
public interface Feature {

  /// The settings that this feature adds to Kafka's. The parser validates their values and reports
  /// misspelled keys.
  default ConfigDef settings() {
    return new ConfigDef();
  }

  /// Whether one of the feature's settings can change while a broker runs. Empty to follow Kafka's
  /// rules.
  default Optional<Boolean> isDynamic(String setting) {
    return Optional.empty();
  }

  /// Checks a broker's configuration with a proposed dynamic change.
  ///
  /// @throws org.apache.kafka.common.config.ConfigException if it is invalid
  default void validateChange(AbstractConfig proposed) {}

  /// Defaults that follow from other settings. They never replace a value that the user has set.
  default Map<String, String> impliedSettings(Map<String, String> properties) {
    return Map.of();
  }

  /// Checks settings against each other, before the node starts.
  ///
  /// @param broker whether the node has the broker role
  default void validate(
      Map<String, String> properties,
      AbstractConfig values,
      boolean broker,
      SettingChecks checks) {}

  default List<InternalTopic> internalTopics() {
    return List.of();
  }

  /// The refusals and risks that this feature adds to the review of a change.
  default List<Rules> reviewRules() {
    return List.of();
  }

  default List<FeatureCheck<?, ?>> healthChecks() {
    return List.of();
  }

  /// Registers the operations that the console of a dedicated controller reads from brokers.
  default void registerRemoteOperations(OperationRegistry registry) {}

  /// Called once for each broker, before it loads its logs, even if the feature is disabled.
  ///
  /// @throws org.apache.kafka.common.config.ConfigException to stop the start
  FeatureInstance create(BrokerContext broker);
}
