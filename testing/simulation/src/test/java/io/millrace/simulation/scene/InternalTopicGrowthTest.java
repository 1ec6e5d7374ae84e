package io.millrace.simulation.scene;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.simulation.InRunLoader;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.simulation.link.LinkedClusters;
import io.millrace.simulation.link.Site;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(InRunLoader.class)
class InternalTopicGrowthTest {

  @Test
  void aSingleNodeThatGetsTwoMoreBrokersReplicatesItsInternalTopics() {
    var clusters = new LinkedClusters(1, 1, Map.of(), "east").start();
    Site site = clusters.site("east");
    var admin = new SiteAdmin(clusters, site);
    site.createTopic("orders", 1, Map.of());
    admin.commit("billing", new TopicPartition("orders", 0), 7);
    admin.initProducer("payments");

    // The simulator sets these, so they cannot be left to their defaults.
    SimulatedNode first = site.cluster.nodes().getFirst();
    first.configure(
        Map.of(
            "offsets.topic.replication.factor", "3",
            "transaction.state.log.replication.factor", "3",
            "transaction.state.log.min.isr", "2"));
    first.kill();
    site.cluster.addBroker();
    site.cluster.addBroker();
    clusters.start();

    for (String topic :
        List.of(Topic.GROUP_METADATA_TOPIC_NAME, Topic.TRANSACTION_STATE_TOPIC_NAME)) {
      clusters.await(
          "three replicas of " + topic,
          () ->
              site.cluster.image().topics().getTopic(topic).partitions().values().stream()
                  .allMatch(it -> it.isr.length == 3));
    }
    assertThat(admin.settings(Topic.TRANSACTION_STATE_TOPIC_NAME))
        .containsEntry("min.insync.replicas", "2");
    clusters.await("a response of the coordinator", () -> admin.committed("billing") == 7);
    assertThat(site.cluster.image().topics().getTopic("orders").partitions().get(0).replicas)
        .hasSize(1);
  }
}
