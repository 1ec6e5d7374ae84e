package io.millrace.cli.topic;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.health.Observation;
import io.millrace.admin.health.Observations;
import io.millrace.admin.report.UnsyncedBrokers;
import java.util.List;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.junit.jupiter.api.Test;

/// The topic's only replica is on broker 2.
class TopicDurabilityTest {

  @Test
  void onlyAnOlderBrokerWithAReplicaCounts() {
    assertThat(of("9", Observation.of(new UnsyncedBrokers(List.of(3)))).syncsBeforeAck()).isTrue();
    assertThat(of("9", Observation.of(new UnsyncedBrokers(List.of(2, 3)))))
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

  private static TopicDurability of(String flushMessages, Observation<UnsyncedBrokers> unsynced) {
    List<Node> replicas = List.of(new Node(2, "two", 9092));
    var partition = new TopicPartitionInfo(0, replicas.getFirst(), replicas, replicas);
    return TopicDurability.of(
        new TopicDescription("orders", false, List.of(partition)),
        new Config(List.of(new ConfigEntry("flush.messages", flushMessages))),
        unsynced);
  }
}
