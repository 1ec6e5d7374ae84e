package io.millrace.replication.partition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.replication.follower.CutPoint;
import io.millrace.runtime.DiskFullException;
import io.millrace.runtime.Invariant;
import io.millrace.virtual.VirtualWorld;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// What a node's log says about the roles of a replica, and which changes are impossible.
class RoleChangeTest {

  private static final int OTHER = 2;
  private static final int[] BOTH = {1, OTHER};

  private final VirtualWorld world = VirtualWorld.builder(1).build();
  private final TwoDirectories broker = TwoDirectories.start(world);

  @BeforeEach
  void leadWithARecord() {

    assertThat(Produced.by(broker.partition(), Produced.batch(1, 1)).error())
        .isEqualTo(Errors.NONE);
  }

  @Test
  void aLineSaysFromWhichOffsetAndEpochOnAReplicaLeadsOrFollows() {
    apply(OTHER, 4, 1);
    apply(OTHER, 4, 2);
    apply(1, 5, 3);
    apply(-1, 6, 4);
    broker.partition().transitions().stopServing();

    assertThat(broker.roles)
        .containsExactly(
            "orders-0: idle becomes leader in epoch 0 at offset 0, as the replica starts",
            "orders-0: leader becomes follower of broker 2 in epoch 4 at offset 1,"
                + " broker 2 is elected",
            "orders-0: follower of broker 2 becomes leader in epoch 5 at offset 1,"
                + " broker 1 is elected",
            "orders-0: leader becomes idle in epoch 6 at offset 1, no replica can lead");
  }

  @Test
  void anElectionDuringATruncationIsAppliedEvenIfTheDiskIsFull() {
    apply(OTHER, 1, 1);
    broker.beforeMaintenance =
        () -> {
          apply(1, 2, 2);
          throw new DiskFullException(TwoDirectories.FIRST, null);
        };
    broker.partition().rewrites().cut(1, new CutPoint.LeaderStartsAbove(1, 1));
    assertThat(broker.partition().isLeader()).isTrue();
  }

  @Test
  void aStoppedReplicaStaysStopped() {
    broker.partition().transitions().stopServing();
    apply(1, 1, 1);
    assertThat(broker.partition().isLeader()).isFalse();
  }

  @Test
  void anEpochHasOneLeader() {
    assertThatThrownBy(() -> apply(OTHER, 0, 1)).isInstanceOf(Invariant.Violation.class);
  }

  @Test
  void whatNoAppendHasDecidedIsNoSuccess() {
    assertThat(new AppendResult().error()).isNotEqualTo(Errors.NONE);
  }

  private void apply(int leader, int leaderEpoch, int partitionEpoch) {
    Assigned.to(broker.partition(), leader, leaderEpoch, partitionEpoch, BOTH, BOTH);
  }
}
