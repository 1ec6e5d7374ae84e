package io.millrace.metadata.controller;

import io.millrace.metadata.config.AddedTopicSettings;
import io.millrace.metadata.config.Capability;
import io.millrace.metadata.config.QueueSettings;
import io.millrace.metadata.config.ReassignmentThrottles;
import io.millrace.metadata.config.ReassignmentThrottles.NewReplica;
import io.millrace.metadata.config.RegionSettings;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.controller.ConfigurationValidator;
import org.apache.kafka.coordinator.group.GroupConfig;
import org.apache.kafka.coordinator.group.GroupCoordinatorConfig;
import org.apache.kafka.coordinator.group.modern.share.ShareGroupConfig;
import org.apache.kafka.metadata.KafkaConfigSchema;
import org.apache.kafka.server.log.remote.storage.RemoteLogManagerConfig;
import org.apache.kafka.server.metrics.ClientMetricsConfigs;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.jspecify.annotations.Nullable;

/// What the controller checks of a dynamic configuration before it becomes a record: the rules of
/// Kafka's `ControllerConfigurationValidator`. Broker settings are checked by the broker that took
/// the request; here only their resource's name is.
///
/// Refusals are exceptions because Kafka's interface says so; they become error codes of the
/// answer.
final class ConfigurationRules implements ConfigurationValidator {

  private final Map<String, Object> topicDefaults;
  private final boolean remoteStorage;
  private final boolean hasTierStore;
  private final Function<Capability, Optional<String>> refusals;
  private final GroupCoordinatorConfig groups;
  private final ShareGroupConfig shareGroups;

  /// @param config the node's static configuration; topics inherit from it
  ConfigurationRules(
      AbstractConfig config,
      KafkaConfigSchema schema,
      Function<Capability, Optional<String>> refusals) {
    this.refusals = refusals;
    this.hasTierStore =
        config.originals().get("tier.store") instanceof String url && !url.isBlank();
    this.topicDefaults = topicDefaults(config, schema);
    this.remoteStorage =
        config.getBoolean(RemoteLogManagerConfig.REMOTE_LOG_STORAGE_SYSTEM_ENABLE_PROP);
    this.groups = new GroupCoordinatorConfig(config);
    this.shareGroups = new ShareGroupConfig(config);
  }

  private static Map<String, Object> topicDefaults(
      AbstractConfig config, KafkaConfigSchema schema) {
    Map<String, Object> defaults = new LinkedHashMap<>();
    for (ConfigEntry entry :
        schema
            .resolveEffectiveTopicConfigs(config.originals(), Map.of(), Map.of(), Map.of())
            .values()) {
      if (entry.value() != null) {
        defaults.put(entry.name(), entry.value());
      }
    }
    // Any negative retention of a node means no limit, also in hours or minutes.
    replaceNegative(defaults, TopicConfig.RETENTION_MS_CONFIG, "-1");
    replaceNegative(defaults, TopicConfig.FLUSH_MS_CONFIG, "0");
    return defaults;
  }

  private static void replaceNegative(Map<String, Object> defaults, String key, String value) {
    defaults.computeIfPresent(
        key, (_, old) -> old.toString().strip().startsWith("-") ? value : old);
  }

  /// Of a resource whose settings are about to be deleted or listed.
  @Override
  public void validate(ConfigResource resource) {
    switch (resource.type()) {
      case TOPIC -> checkTopicName(resource.name());
      case BROKER -> checkBrokerName(resource.name());
      default -> throw unknownType(resource);
    }
  }

  @Override
  public void validate(
      ConfigResource resource,
      Map<String, String> newConfigs,
      Map<String, String> existingConfigs) {
    switch (resource.type()) {
      case TOPIC -> {
        checkTopicName(resource.name());
        Map<String, String> judged = withoutNulls(newConfigs, "topic");
        OutdatedSettings.of(existingConfigs).forEach(judged::remove);
        AddedTopicSettings.validate(resource.name(), judged);
        checkCapabilities(newConfigs, existingConfigs);
        judged.keySet().removeAll(AddedTopicSettings.TOPIC_KEYS.keySet());
        if (remoteStorage) {
          TierRules.apply(resource.name(), judged, topicDefaults);
        }
        LogConfig.validate(existingConfigs, judged, topicDefaults, remoteStorage);
      }
      case BROKER -> {
        checkBrokerName(resource.name());
        AddedTopicSettings.validate(newConfigs);
        checkCapabilities(newConfigs, existingConfigs);
      }
      case CLIENT_METRICS ->
          ClientMetricsConfigs.validate(
              resource.name(), withoutNulls(newConfigs, "client metrics"));
      case GROUP -> {
        if (resource.name().isEmpty()) {
          throw new InvalidRequestException("Default group resources are not allowed.");
        }
        Map<String, String> given = withoutNulls(newConfigs, "group");
        QueueSettings queue = QueueSettings.of(given);
        if (!queue.equals(QueueSettings.of(existingConfigs))
            && !queue.equals(QueueSettings.of(Map.of()))) {
          require(Capability.QUEUE_SETTINGS);
        }
        if (queue.addsOrderOrSchedule(QueueSettings.of(existingConfigs))) {
          require(Capability.ORDERED_QUEUES);
        }
        given.keySet().removeAll(QueueSettings.DEFINITIONS.names());
        GroupConfig.validate(given, groups, shareGroups);
        checkDeadLetterTopic(given, existingConfigs);
      }
      default -> throw unknownType(resource);
    }
  }

  /// A topic that can never exist would stop the queue at its first dead letter. A name that is
  /// already stored must not block other changes.
  private static void checkDeadLetterTopic(
      Map<String, String> proposed, Map<String, String> existing) {
    String key = GroupConfig.ERRORS_DEADLETTERQUEUE_TOPIC_NAME_CONFIG;
    String name = proposed.getOrDefault(key, "");
    if (!name.trim().isEmpty() && !name.equals(existing.get(key))) {
      Topic.validate(
          name.trim(),
          key,
          message -> {
            throw new InvalidConfigurationException(message);
          });
    }
  }

  /// Settings that some nodes would ignore can be kept or removed, but not added.
  private void checkCapabilities(Map<String, String> proposed, Map<String, String> existing) {
    if (RegionSettings.of(proposed).requiresMoreThan(RegionSettings.of(existing))) {
      require(Capability.REGIONS);
    }
    if (AddedTopicSettings.requiresConsent(proposed)
        && !AddedTopicSettings.requiresConsent(existing)) {
      require(Capability.CONSENT);
    }
    if (!throttledReplicas(existing).containsAll(throttledReplicas(proposed))) {
      require(Capability.REASSIGNMENT_THROTTLES);
    }
    if (hasTierStore && isTiered(proposed) && !isTiered(existing)) {
      require(Capability.TIER_STORE);
    }
    if (proposed.get("balancer.mode") instanceof String mode
        && !mode.equals(existing.get("balancer.mode"))) {
      require(Capability.DYNAMIC_BALANCER);
    }
  }

  private static Set<NewReplica> throttledReplicas(Map<String, String> configs) {
    return ReassignmentThrottles.parse(configs.get(ReassignmentThrottles.KEY)).rates().keySet();
  }

  private static boolean isTiered(Map<String, String> configs) {
    return configs.get(TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG) instanceof String value
        && Boolean.parseBoolean(value.trim());
  }

  private void require(Capability capability) {
    Optional<String> refusal = refusals.apply(capability);
    if (refusal.isPresent()) {
      throw new InvalidConfigurationException(refusal.get());
    }
  }

  private static void checkTopicName(String name) {
    if (name.isEmpty()) {
      throw new InvalidRequestException("Default topic resources are not allowed.");
    }
    Topic.validate(name);
  }

  private static void checkBrokerName(String name) {
    if (name.isEmpty()) {
      return;
    }
    int id;
    try {
      id = Integer.parseInt(name);
    } catch (NumberFormatException e) {
      throw new InvalidRequestException("Unable to parse broker name as a base 10 number.", e);
    }
    if (id < 0) {
      throw new InvalidRequestException("Invalid negative broker ID.");
    }
  }

  private static Map<String, String> withoutNulls(
      Map<String, @Nullable String> configs, String kind) {
    Map<String, String> given = new LinkedHashMap<>();
    List<String> nulls = new ArrayList<>();
    configs.forEach((name, value) -> {
      if (value == null) {
        nulls.add(name);
      } else {
        given.put(name, value);
      }
    });
    if (!nulls.isEmpty()) {
      throw new InvalidConfigurationException(
          "Null value not supported for " + kind + " configs: " + String.join(",", nulls));
    }
    return given;
  }

  private static InvalidRequestException unknownType(ConfigResource resource) {
    return new InvalidRequestException("Unknown resource type " + resource.type());
  }
}
