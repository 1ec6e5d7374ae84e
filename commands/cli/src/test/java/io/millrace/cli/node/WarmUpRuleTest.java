package io.millrace.cli.node;

import static io.millrace.cli.node.WarmUpRule.Decision.END;
import static io.millrace.cli.node.WarmUpRule.Decision.RUN;
import static io.millrace.cli.node.WarmUpRule.Decision.WAIT;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.RegisterBrokerRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.MetadataProvenance;
import org.junit.jupiter.api.Test;

class WarmUpRuleTest {
  private final WarmUpRule rule = new WarmUpRule(1);

  @Test
  void runsWhileAnotherBrokerLeadsMostOfItsPartitions() {
    assertThat(decide(cluster(2, 2, 2, 2), 0, 1)).isEqualTo(RUN);
    assertThat(decide(cluster(2, 1, 2, 2), 59, 1)).isEqualTo(RUN);
    assertThat(decide(cluster(2, 1, 2, 2), 60, 1)).isEqualTo(END);
  }

  @Test
  void endsForGoodOnceTheBrokerIsNeeded() {
    assertThat(decide(cluster(2, 1, 1, 2), 1, 1)).isEqualTo(END);
    assertThat(decide(cluster(2, 2, 2, 2), 2, 1)).isEqualTo(END);
  }

  @Test
  void waitsWhileCpuIsShort() {
    assertThat(decide(cluster(2, 2), 1, 0.4)).isEqualTo(WAIT);
    assertThat(decide(cluster(2, 2), 2, 0.6)).isEqualTo(RUN);
  }

  @Test
  void leavesANewClusterAloneAtFirst() {
    assertThat(decide(cluster(1), 9, 1)).isEqualTo(WAIT);
    assertThat(decide(cluster(2), 10, 1)).isEqualTo(RUN);
  }

  @Test
  void neverRunsOnASingleBroker() {
    assertThat(decide(cluster(1), 10, 1)).isEqualTo(END);
  }

  private WarmUpRule.Decision decide(MetadataImage image, int seconds, double idleCores) {
    return rule.decide(image, Duration.ofSeconds(seconds), () -> idleCores);
  }

  /// @param leaders of partitions that all prefer broker 1
  private static MetadataImage cluster(int brokers, int... leaders) {
    MetadataDelta delta = new MetadataDelta.Builder().setImage(MetadataImage.EMPTY).build();
    for (int id = 1; id <= brokers; id++) {
      delta.replay(new RegisterBrokerRecord().setBrokerId(id));
    }
    for (int i = 0; i < leaders.length; i++) {
      var topic = new Uuid(7, i);
      delta.replay(new TopicRecord().setName("topic-" + i).setTopicId(topic));
      delta.replay(
          new PartitionRecord()
              .setTopicId(topic)
              .setPartitionId(0)
              .setReplicas(List.of(1, 2))
              .setIsr(List.of(1, 2))
              .setLeader(leaders[i]));
    }
    return delta.apply(MetadataProvenance.EMPTY);
  }
}
