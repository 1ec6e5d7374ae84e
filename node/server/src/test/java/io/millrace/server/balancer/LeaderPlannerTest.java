package io.millrace.server.balancer;

import static io.millrace.server.balancer.TestCluster.orders;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.placement.LeaderPlanner;
import io.millrace.metadata.placement.LeaderPlanner.Obstacle;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.server.common.TopicIdPartition;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.NullSource;

class LeaderPlannerTest {

  @ParameterizedTest
  @NullSource
  @EnumSource
  void eachObstacleStopsEveryElection(Obstacle obstacle) {
    var cluster = new TestCluster("eu", "us");
    PartitionRecord partition = cluster.partition(1, 2).setLeader(2);
    partition.setIsr(obstacle == Obstacle.OUT_OF_SYNC ? List.of(2) : List.of(1, 2));
    cluster.brokers.get(1).setInControlledShutdown(obstacle == Obstacle.INACTIVE);
    cluster.configure("preferred.leader.region", "eu");
    var planner =
        new LeaderPlanner(
            cluster.image(),
            Map.of(),
            obstacle != Obstacle.DISABLED,
            obstacle == Obstacle.RESTARTED ? Set.of(1) : Set.of(),
            (_, _) -> obstacle == Obstacle.IMPAIRED);
    var expected = obstacle == null ? List.of(orders(0)) : List.of();

    assertThat(planner.obstacle(planner.image().topics().getPartition(partition.topicId(), 0)))
        .isEqualTo(obstacle);
    assertThat(planner.periodic()).isEqualTo(expected);
    assertThat(planner.byRegion().elections()).isEqualTo(expected);
    assertThat(planner.grants(new TopicIdPartition(partition.topicId(), 0)))
        .isEqualTo(obstacle == null);
  }
}
