package io.millrace.replication.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.virtual.VirtualWorld;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/// A client fetches under the id of a follower.
class MistakenReplicaIdTest {

  private static final int FOLLOWER = 0;
  private static final int[] REPLICAS = {1, FOLLOWER};
  private static final long BROKER_EPOCH = 7;
  private static final long NO_EPOCH = -1;

  private final Partition leader;

  MistakenReplicaIdTest() throws IOException {
    VirtualWorld world = VirtualWorld.builder(1).build();
    leader = TwoDirectories.start(world).partition();
    Assigned.to(leader, 1, 1, 1, REPLICAS, REPLICAS);
    Produced.by(leader, Produced.batch(1, 1), (short) -1);
  }

  private void fetch(long offset, long brokerEpoch) {
    ReadRequest request = new ReadRequest();
    request.replicaId = FOLLOWER;
    request.replicaEpoch = brokerEpoch;
    request.fetchOffset = offset;
    request.isProgress = true;
    ReadResult answer = new ReadResult();
    leader.read(request, answer);
    answer.release();
  }

  @Test
  void itCommitsNothingThatTheFollowerLacks() {
    fetch(0, BROKER_EPOCH);

    fetch(1, NO_EPOCH);
    assertThat(leader.highWatermark()).isZero();

    fetch(1, BROKER_EPOCH);
    assertThat(leader.highWatermark()).isEqualTo(1);
  }

  @Test
  void aFollowerThatNeverNamesAnEpochIsBelieved() {
    fetch(1, NO_EPOCH);

    assertThat(leader.highWatermark()).isEqualTo(1);
  }
}
