package io.millrace.cli.topic;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.health.Observation;
import io.millrace.admin.health.Observations;
import io.millrace.admin.report.UnsyncedBrokers;
import java.util.List;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The topic's replicas are on brokers 2 and 4.
class TopicDurabilityTest {

  @Test
  void onlyAnOlderBrokerWithAReplicaCounts() {
    assertThat(of("9", older(3)).syncsBeforeAck()).isTrue();
    assertThat(of("9", older(2, 3)))
        .isEqualTo(
            new TopicDurability(false, "not on brokers [2] (" + UnsyncedBrokers.VERSIONS + ")"));
  }

  @Test
  void withoutAReportOnlyFlushMessagesIsKnownToSync() {
    assertThat(of("1", Observation.unknown(Observations.UNSUPPORTED)).syncsBeforeAck()).isTrue();
    assertThat(of("9", Observation.unknown(Observations.UNSUPPORTED)).syncsBeforeAck()).isFalse();
    assertThat(of("9", Observation.unknown("timed out")))
        .isEqualTo(new TopicDurability(false, "unknown (timed out)"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"true", "false"})
  void theDefaultsOfTheReplicasCountAndNotThatOfTheBrokerThatResponds(String responded) {
    var setting = caching(responded, ConfigSource.STATIC_BROKER_CONFIG);
    assertThat(of(setting, defaults(List.of(1), List.of(2, 4))).text()).isEqualTo("yes");
    assertThat(of(setting, defaults(List.of(1, 2), List.of(4))).text())
        .isEqualTo("not on brokers [2] (write.caching=true)");
    assertThat(of(setting, defaults(List.of(2, 4), List.of(1))).text())
        .isEqualTo("no (write.caching=true)");
  }

  @Test
  void theSettingOfTheTopicOverridesTheDefaults() {
    var defaults = defaults(List.of(2), List.of(4));
    assertThat(of(caching("false", ConfigSource.DYNAMIC_TOPIC_CONFIG), defaults).text())
        .isEqualTo("yes");
    assertThat(of(caching("true", ConfigSource.DYNAMIC_TOPIC_CONFIG), defaults).text())
        .isEqualTo("no (write.caching=true)");
  }

  private static ConfigEntry caching(String value, ConfigSource source) {
    return new ConfigEntry("write.caching", value, source, false, false, List.of(), null, null);
  }

  private static Observation<UnsyncedBrokers> older(Integer... brokers) {
    return Observation.of(new UnsyncedBrokers(List.of(brokers), List.of(), List.of(4)));
  }

  private static Observation<UnsyncedBrokers> defaults(
      List<Integer> caching, List<Integer> syncing) {
    return Observation.of(new UnsyncedBrokers(List.of(), caching, syncing));
  }

  private static TopicDurability of(String flushMessages, Observation<UnsyncedBrokers> unsynced) {
    return of(new ConfigEntry("flush.messages", flushMessages), unsynced);
  }

  private static TopicDurability of(ConfigEntry setting, Observation<UnsyncedBrokers> unsynced) {
    List<Node> replicas = List.of(new Node(2, "two", 9092), new Node(4, "four", 9092));
    var partition = new TopicPartitionInfo(0, replicas.getFirst(), replicas, replicas);
    return TopicDurability.of(
        new TopicDescription("orders", false, List.of(partition)),
        new Config(List.of(setting)),
        unsynced);
  }
}
