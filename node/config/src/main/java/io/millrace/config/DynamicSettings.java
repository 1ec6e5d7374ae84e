package io.millrace.config;

import io.millrace.config.builtin.Features;
import io.millrace.metadata.config.AddedTopicSettings;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.server.config.DynamicBrokerConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Which broker settings may change while the node runs, by Kafka's lists (`DynamicBrokerConfig`).
final class DynamicSettings {

  private static final Logger LOG =
      LoggerFactory.getLogger("io.millrace.server.config.DynamicSettings");

  /// Dynamic in Kafka, fixed here for as long as the node runs.
  private static final Set<String> FIXED = Set.of("listeners", "listener.security.protocol.map");

  private DynamicSettings() {}

  private static boolean isFixed(String key) {
    return Features.ALL.stream()
        .flatMap(feature -> feature.isDynamic(key).stream())
        .findFirst()
        .map(dynamic -> !dynamic)
        .orElse(FIXED.contains(key) || key.contains("sasl."));
  }

  /// Whether this is one of the settings outside Kafka's lists that a node reads only at its start.
  /// Kafka would store it, as it does the settings of plug-ins.
  static boolean isReadAtStart(String key) {
    return KeyPolicy.isOfAuthorizer(key)
        || (SettingCatalog.KEYS.containsKey(key)
            && !ModuleKeys.isDynamic(key)
            && !AddedTopicSettings.KEYS.containsKey(key)
            && !DynamicBrokerConfig.ALL_DYNAMIC_CONFIGS.contains(key));
  }

  static ConfigResource cluster() {
    return new ConfigResource(ConfigResource.Type.BROKER, "");
  }

  static ConfigResource broker(int nodeId) {
    return new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(nodeId));
  }

  /// Checks proposed settings by themselves.
  ///
  /// @throws ConfigException naming every setting that is at fault
  static void validate(Map<String, String> proposed, boolean forThisBroker) {
    List<String> fixed =
        proposed.keySet().stream().filter(DynamicSettings::isFixed).sorted().toList();
    if (!fixed.isEmpty()) {
      throw new ConfigException("These settings require a restart: " + fixed);
    }
    for (Map.Entry<String, String> entry : proposed.entrySet()) {
      KeyPolicy.refusal(entry.getKey(), entry.getValue())
          .ifPresent(problem -> {
            throw new ConfigException(problem.describe());
          });
    }
    Properties original = asProperties(proposed);
    Properties resolved = DynamicBrokerConfig.resolveVariableConfigs(original);
    DynamicBrokerConfig.validateConfigs(original, resolved, forThisBroker);
    AddedTopicSettings.validate(original);
    if (forThisBroker
        && proposed.keySet().stream().anyMatch(AddedTopicSettings.KEYS::containsKey)) {
      throw new ConfigException(
          proposed.keySet().stream().filter(AddedTopicSettings.KEYS::containsKey).toList()
              + " can be set for a topic or for all brokers, not for one broker");
    }
    if (forThisBroker && BalancerSettings.DYNAMIC.stream().anyMatch(proposed::containsKey)) {
      throw new ConfigException(
          BalancerSettings.DYNAMIC + " can be set for all brokers, not for one broker");
    }
  }

  /// The settings with the variables of config providers resolved.
  static Map<String, String> resolved(Map<String, String> settings) {
    return ConfigView.asMap(DynamicBrokerConfig.resolveVariableConfigs(asProperties(settings)));
  }

  /// What of the stored settings can be in force: the rest is logged and left out, as Kafka does.
  static Map<String, String> usable(Properties stored, boolean forThisBroker) {
    Map<String, String> usable = new LinkedHashMap<>();
    Set<String> ignored = new TreeSet<>();
    ConfigView.asMap(stored)
        .forEach((key, value) -> {
          Properties one = asProperties(Map.of(key, value));
          if (isUsable(one, forThisBroker) && !isFixed(key)) {
            usable.put(key, value);
          } else {
            ignored.add(key);
          }
        });
    if (!ignored.isEmpty()) {
      LOG.warn("Dynamic broker settings that this node cannot apply: {}", ignored);
    }
    return usable;
  }

  private static boolean isUsable(Properties one, boolean forThisBroker) {
    try {
      DynamicBrokerConfig.validateConfigTypes(one);
      AddedTopicSettings.validate(one);
    } catch (RuntimeException e) {
      LOG.debug("invalid broker setting", e);
      return false;
    }
    List<Set<String>> faults = new ArrayList<>();
    faults.add(DynamicBrokerConfig.nonDynamicConfigs(one));
    faults.add(DynamicBrokerConfig.securityConfigsWithoutListenerPrefix(one));
    if (!forThisBroker) {
      faults.add(DynamicBrokerConfig.perBrokerConfigs(one));
    }
    return faults.stream().allMatch(Set::isEmpty);
  }

  private static Properties asProperties(Map<String, String> map) {
    Properties properties = new Properties();
    properties.putAll(map);
    return properties;
  }
}
