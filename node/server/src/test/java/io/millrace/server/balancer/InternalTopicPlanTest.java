package io.millrace.server.balancer;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.config.ConfigView;
import io.millrace.config.InvalidConfiguration;
import io.millrace.config.NodeConfig;
import io.millrace.metadata.image.TestImages;
import io.millrace.server.balancer.InternalTopicPlan.AddReplicas;
import io.millrace.server.balancer.InternalTopicPlan.RaiseMinIsr;
import io.millrace.server.balancer.InternalTopicPlan.Step;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.RegisterBrokerRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.image.MetadataImage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class InternalTopicPlanTest {
  private static final Uuid ID = new Uuid(5, 6);

  private final Map<String, String> settings = new HashMap<>();
  private final List<RegisterBrokerRecord> brokers = new ArrayList<>();
  private String topic = Topic.GROUP_METADATA_TOPIC_NAME;
  private PartitionRecord partition = TestImages.partition(ID, 0, 1);
  private String minIsr;

  @Test
  void aClusterWithThreeBrokersAddsReplicasInOtherRacks() throws Exception {
    brokers("a", "a", "b", "c");

    assertThat(next(1)).contains(adding(1, 3, 4));
    assertThat(next(2)).isEmpty();
  }

  @Test
  void aSecondBrokerGetsAReplicaOnlyForTheDefaultReplicationFactor() throws Exception {
    brokers("a", "b");
    assertThat(next(1)).isEmpty();

    settings.put("default.replication.factor", "3");
    assertThat(next(1)).contains(adding(1, 2));
  }

  @Test
  void aDefaultReplicationFactorAboveThreeCounts() throws Exception {
    brokers("a", "b", "c", "d", "e");
    settings.put("default.replication.factor", "4");

    assertThat(next(1)).contains(adding(1, 2, 3, 4));
  }

  @Test
  void theTopicsOwnSettingWins() throws Exception {
    brokers("a", "b", "c");
    settings.put("default.replication.factor", "3");
    settings.put("offsets.topic.replication.factor", "1");

    assertThat(next(1)).isEmpty();
  }

  @Test
  void brokersThatAreDownOrCordonedGetNoReplica() throws Exception {
    brokers("a", "b", "c", "d");
    settings.put("default.replication.factor", "3");
    brokers.get(1).setFenced(true);
    brokers.get(2).setCordonedLogDirs(List.of(TestImages.directory(3)));

    assertThat(next(1)).contains(adding(1, 4));
  }

  @Test
  void aPartitionWaitsWhileItIsReassignedOrOutOfSync() throws Exception {
    brokers("a", "b", "c");
    partition = TestImages.partition(ID, 0, 1, 2).setIsr(List.of(1));
    assertThat(next(1)).isEmpty();

    partition = TestImages.partition(ID, 0, 1, 2).setRemovingReplicas(List.of(1));
    assertThat(next(1)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"__transaction_state", "__share_group_state", "__remote_log_metadata"})
  void theMinimumRisesWhenItIsMetAndBeforeTheLastReplica(String name) throws Exception {
    brokers("a", "b", "c");
    topic = name;
    minIsr = "1";
    assertThat(next(1)).contains(adding(1, 2));

    partition = TestImages.partition(ID, 0, 1, 2);
    assertThat(next(1)).contains(new RaiseMinIsr(name, 2));

    minIsr = "2";
    assertThat(next(1)).contains(adding(1, 2, 3));

    partition = TestImages.partition(ID, 0, 1, 2, 3);
    minIsr = "1";
    assertThat(next(1)).as("an operator's value").isEmpty();
  }

  private void brokers(String... racks) {
    for (String rack : racks) {
      brokers.add(TestImages.broker(brokers.size() + 1, 7, "host", 9092).setRack(rack));
    }
  }

  private Step adding(Integer... replicas) {
    return new AddReplicas(topic, Map.of(new TopicPartition(topic, 0), List.of(replicas)));
  }

  private Optional<Step> next(int nodeId) throws InvalidConfiguration {
    List<ApiMessage> records = new ArrayList<>(brokers);
    records.add(new TopicRecord().setName(topic).setTopicId(ID));
    records.add(partition);
    records.add(
        TestImages.setting(ConfigResource.Type.TOPIC, topic, InternalTopicPlan.MIN_ISR, minIsr));
    MetadataImage image = TestImages.apply(MetadataImage.EMPTY, records.toArray(ApiMessage[]::new));
    var configs = new ConfigView(NodeConfig.parse(settings));
    return InternalTopicPlan.next(image, configs.current(), nodeId);
  }
}
