package io.millrace.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.raft.Membership;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.image.TopicsDelta;
import org.apache.kafka.image.TopicsImage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SyncStateTest {
  @ParameterizedTest
  @CsvSource({
    "STARTING, true, UNKNOWN, STARTING",
    "STARTING, true, NONE, NEVER_JOINED",
    "STARTING, false, OBSERVER, REJOINING",
    "READY, true, OBSERVER, NOT_A_VOTER",
    "READY, true, VOTER, READY",
    "READY, false, OBSERVER, READY",
    "FENCED, true, VOTER, FENCED"
  })
  void reportsTheMembership(
      NodeState state, boolean controller, Membership membership, NodeState expected) {
    assertThat(SyncState.of(state, 1, controller, membership, TopicsImage.EMPTY))
        .isEqualTo(expected);
  }

  @Test
  void waitsOnlyForReplicasThatCanCatchUp() {
    assertThat(stateWith(lagging())).isEqualTo(NodeState.OUT_OF_SYNC);
    assertThat(stateWith(lagging().setIsr(List.of(1, 2)))).isEqualTo(NodeState.READY);
    assertThat(stateWith(lagging().setLeader(-1))).isEqualTo(NodeState.READY);
    assertThat(stateWith(lagging().setAddingReplicas(List.of(1)))).isEqualTo(NodeState.READY);
    assertThat(stateWith(lagging().setReplicas(List.of(2, 3)))).isEqualTo(NodeState.READY);
  }

  private static PartitionRecord lagging() {
    return new PartitionRecord().setReplicas(List.of(1, 2)).setIsr(List.of(2)).setLeader(2);
  }

  private static NodeState stateWith(PartitionRecord partition) {
    Uuid id = new Uuid(1, 1);
    TopicsDelta delta = new TopicsDelta(TopicsImage.EMPTY);
    delta.replay(new TopicRecord().setName("orders").setTopicId(id));
    delta.replay(partition.setTopicId(id));
    return SyncState.of(NodeState.READY, 1, false, Membership.OBSERVER, delta.apply());
  }
}
