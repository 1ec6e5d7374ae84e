package io.millrace.metadata.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.metadata.config.Capability;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.server.config.AbstractKafkaConfig;
import org.junit.jupiter.api.Test;

/// A topic keeps the settings that an earlier Kafka took; today's rules are for what changes.
class ConfigurationRulesTest {

  private static final ConfigResource TOPIC = new ConfigResource(ConfigResource.Type.TOPIC, "t");
  private static final Map<String, String> OLD =
      Map.of("segment.bytes", "14000", "message.format.version", "2.8-IV1");

  private boolean mixedCluster;
  private Capability lacking;
  private final ConfigurationRules rules =
      new ConfigurationRules(
          new AbstractConfig(
              AbstractKafkaConfig.CONFIG_DEF,
              Map.of(
                  "process.roles",
                  "broker,controller",
                  "node.id",
                  "1",
                  "tier.store",
                  "file:///tier",
                  "controller.listener.names",
                  "CONTROLLER"),
              false),
          ControllerHost.configSchema(),
          capability ->
              Optional.of(capability.name()).filter(_ -> mixedCluster || capability == lacking));

  private static Map<String, String> changed(String name, String value) {
    Map<String, String> settings = new TreeMap<>(OLD);
    settings.put(name, value);
    return settings;
  }

  @Test
  void anotherSettingOfSuchATopicCanBeChanged() {
    assertThat(OutdatedSettings.of(changed("retention.ms", "5"))).isEqualTo(OLD);
    assertThatCode(() -> rules.validate(TOPIC, changed("retention.ms", "5"), OLD))
        .doesNotThrowAnyException();
  }

  @Test
  void theOldSettingItselfCanBeChangedOnlyToWhatIsAllowedToday() {
    assertThatCode(() -> rules.validate(TOPIC, changed("segment.bytes", "2000000"), OLD))
        .doesNotThrowAnyException();
    assertThatThrownBy(() -> rules.validate(TOPIC, changed("segment.bytes", "14001"), OLD))
        .isInstanceOf(ConfigException.class);
    assertThatThrownBy(() -> rules.validate(TOPIC, changed("retention.ms", "many"), OLD))
        .isInstanceOf(ConfigException.class);
    assertThatThrownBy(() -> rules.validate(TOPIC, changed("no.such.setting", "1"), OLD))
        .isInstanceOf(InvalidConfigurationException.class);
  }

  @Test
  void anOrderOrScheduleThatRelease08WouldIgnoreIsRefusedButCanBeRemoved() {
    var group = new ConfigResource(ConfigResource.Type.GROUP, "g");
    Map<String, String> backoff = Map.of("share.retry.backoff.ms", "5");
    lacking = Capability.ORDERED_QUEUES;
    rules.validate(group, backoff, Map.of());

    for (var added : List.of(Map.of("share.order", "key"), Map.of("share.retry.schedule", "1h"))) {
      assertThatThrownBy(() -> rules.validate(group, added, backoff))
          .hasMessageContaining("ORDERED_QUEUES");
      rules.validate(group, added, added);
      rules.validate(group, backoff, added);
    }
  }

  @Test
  void aPauseThatAnOlderControllerWouldIgnoreIsRefused() {
    var brokers = new ConfigResource(ConfigResource.Type.BROKER, "");
    Map<String, String> paused = Map.of("balancer.mode", "off");
    rules.validate(brokers, paused, Map.of());

    mixedCluster = true;
    assertThatThrownBy(() -> rules.validate(brokers, paused, Map.of()))
        .hasMessage("DYNAMIC_BALANCER");
    rules.validate(brokers, paused, paused);
    rules.validate(brokers, Map.of(), paused);
  }

  @Test
  void validatesRegionSettings() {
    rules.validate(
        TOPIC, Map.of("min.insync.racks", "2", "preferred.leader.region", "eu"), Map.of());

    assertThatCode(() -> rules.validate(TOPIC, Map.of("min.insync.racks", "0"), Map.of()))
        .hasMessageContaining("at least 1");
    assertThatCode(() -> rules.validate(TOPIC, Map.of("preferred.leader.region", "eu/a"), Map.of()))
        .hasMessageContaining("must be a region");
  }

  @Test
  void aMixedClusterCanKeepOrRemoveMillraceSettingsButNotAddThem() {
    mixedCluster = true;
    Map<String, String> racks = Map.of("min.insync.racks", "2");
    for (var resource : List.of(TOPIC, new ConfigResource(ConfigResource.Type.BROKER, ""))) {
      assertThatThrownBy(() -> rules.validate(resource, racks, Map.of())).hasMessage("REGIONS");
      assertThatThrownBy(
              () -> rules.validate(resource, Map.of("preferred.leader.region", "eu"), racks))
          .hasMessage("REGIONS");
      assertThatCode(() -> rules.validate(resource, racks, racks)).doesNotThrowAnyException();
      assertThatCode(() -> rules.validate(resource, Map.of(), racks)).doesNotThrowAnyException();
    }
    assertThatThrownBy(
            () -> rules.validate(TOPIC, Map.of("remote.storage.enable", "true"), Map.of()))
        .hasMessage("TIER_STORE");
  }
}
