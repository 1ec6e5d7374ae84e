package io.millrace.admin.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.admin.health.ClusterFacts;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ReplicationFactorTest {

  private static final TopicPartition FIRST = new TopicPartition("orders", 0);
  private static final TopicPartition SECOND = new TopicPartition("orders", 1);

  private record Facts(
      SortedMap<Integer, Node> brokers,
      Map<Integer, Map<String, LogDirDescription>> directories,
      SortedMap<String, TopicDescription> topics)
      implements ClusterFacts {}

  private final Facts cluster = new Facts(new TreeMap<>(), Map.of(), new TreeMap<>());

  ReplicationFactorTest() {
    List<String> racks = List.of("a", "a", "b", "b", "c");
    for (int id = 1; id <= racks.size(); id++) {
      cluster.brokers().put(id, new Node(id, "host", 9092, racks.get(id - 1), id == 5));
    }
  }

  @Test
  void newReplicasSpreadOverOtherRacksAndAvoidFencedBrokers() {
    var current = Map.of(FIRST, List.of(1), SECOND, List.of(1));

    assertThat(ReplicationFactor.raise(cluster, current, 2).values())
        .containsExactlyInAnyOrder(List.of(1, 3), List.of(1, 4));
  }

  @Test
  void partitionsWithEnoughReplicasAreLeftAlone() {
    var current = Map.of(FIRST, List.of(1, 2, 3), SECOND, List.of(2, 1));

    assertThat(ReplicationFactor.raise(cluster, current, 2)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # replicas | leader | in sync | factor | result
          1 2 3      | 1      | 1 2 3   | 2      | 1 3
          1 2 3      | 2      | 1 2 3   | 2      | 2 3
          1 2 3      | 1      | 1 2     | 2      | 1 2
          1 3 5      | 3      | 1 3 5   | 2      | 1 3
          1 3 2      | 2      | 2 3     | 2      | 2 3
          1 2 3      | 3      | 1 2 3   | 1      | 3
          1 2 3 4 5  | 4      | 1 2 3 4 5 | 3    | 1 4 5
          """)
  void aLowerFactorKeepsTheLeaderThenInSyncReplicasThenRacks(
      String replicas, int leader, String inSync, int factor, String result) {
    describe(state(0, cluster.brokers().get(leader), ids(inSync)));

    assertThat(ReplicationFactor.lower(cluster, Map.of(FIRST, ids(replicas)), factor))
        .isEqualTo(Map.of(FIRST, ids(result)));
  }

  @Test
  void removalsSpreadOverBrokers() {
    List<Integer> replicas = List.of(1, 3, 4);
    Node leader = cluster.brokers().get(1);
    describe(state(0, leader, replicas), state(1, leader, replicas));

    assertThat(
            ReplicationFactor.lower(cluster, Map.of(FIRST, replicas, SECOND, replicas), 2).values())
        .containsExactlyInAnyOrder(List.of(1, 3), List.of(1, 4));
  }

  @Test
  void aPartitionKeepsItsLastReplicaAndAllWhileItHasNoLeader() {
    describe(state(0, null, List.of()));
    var current = Map.of(FIRST, List.of(1, 2));

    assertThatThrownBy(() -> ReplicationFactor.lower(cluster, current, 0))
        .hasMessageContaining("at least 1");
    assertThatThrownBy(() -> ReplicationFactor.lower(cluster, current, 1))
        .hasMessageContaining("orders-0 has no leader");
  }

  private void describe(TopicPartitionInfo... partitions) {
    cluster.topics().put("orders", new TopicDescription("orders", false, List.of(partitions)));
  }

  private TopicPartitionInfo state(int index, Node leader, List<Integer> inSync) {
    List<Node> nodes = inSync.stream().map(cluster.brokers()::get).toList();
    return new TopicPartitionInfo(index, leader, nodes, nodes);
  }

  private static List<Integer> ids(String words) {
    return Stream.of(words.split(" ")).map(Integer::valueOf).toList();
  }

  @ParameterizedTest
  @ValueSource(ints = {-1, 0, 1, 5, Integer.MAX_VALUE})
  void anUnreachableFactorIsRejected(int factor) {
    assertThatThrownBy(() -> ReplicationFactor.raise(cluster, Map.of(FIRST, List.of(1, 2)), factor))
        .isInstanceOf(InvalidReplicationFactorException.class);
  }
}
