package io.millrace.replication.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.replication.follower.CutPoint;
import io.millrace.replication.state.LeaderState;
import io.millrace.replication.waiting.PendingAck;
import io.millrace.virtual.VirtualWorld;
import java.io.IOException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// What a leader answers to a producer that repeats a batch.
class RepeatedBatchTest {

  private static final int LEADER = 1;
  private static final int FOLLOWER = 2;
  private static final int BATCHES = 9;

  private final VirtualWorld world = VirtualWorld.builder(1).build();

  /// The producer takes the answer for a success, so that it must be as good as one.
  @Test
  void aBatchTooOldToBeRememberedIsADuplicateOnceItIsCommitted() throws IOException {
    Partition partition = leader();
    for (int i = 0; i < BATCHES; i++) {
      assertThat(append(partition, i).error()).isEqualTo(Errors.NONE);
    }

    AppendResult before = append(partition, 0);
    assertThat(before.error()).isEqualTo(Errors.DUPLICATE_SEQUENCE_NUMBER);
    assertThat(before.baseOffset()).isEqualTo(-1);
    assertThat(before.awaitOffset()).isEqualTo(4);
    assertThat(append(partition, 6).awaitOffset()).isEqualTo(7);

    fetch(partition, 4);
    assertThat(append(partition, 0).awaitOffset()).isEqualTo(AppendResult.ACKED);
    assertThat(append(partition, 6).awaitOffset()).isEqualTo(7);
    world.runFor(1_000_000_000L);
    assertThat(append(partition, BATCHES + 1).error())
        .isEqualTo(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
  }

  @Test
  void aBatchThatWasTruncatedBeforeItsWaitBeganIsNotAcknowledged() throws IOException {
    Partition partition = leader();
    AppendResult truncated = append(partition, 0);
    elect(partition, FOLLOWER, 2);
    partition.rewrites().cut(2, new CutPoint.LeaderEndsBelow(1, 0));
    elect(partition, LEADER, 3);
    AppendResult stored = append(partition, 0);
    fetch(partition, 1);

    assertThat(await(partition, truncated)).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
    assertThat(await(partition, stored)).isEqualTo(Errors.NONE);
    elect(partition, LEADER, 4);
    assertThat(await(partition, stored)).isEqualTo(Errors.NONE);
  }

  private static @Nullable Errors await(Partition partition, AppendResult append) {
    return partition
        .appends()
        .awaitAck(append.leaderEpoch(), append.awaitOffset(), true, PendingAck.of(_ -> {}));
  }

  private static void elect(Partition partition, int leader, int epoch) {
    int[] replicas = {LEADER, FOLLOWER};
    partition.transitions().apply(new LeaderState(leader, epoch, epoch, replicas, replicas, false));
  }

  private Partition leader() throws IOException {
    TwoDirectories broker = TwoDirectories.start(world);
    int[] replicas = {LEADER, FOLLOWER};
    Assigned.to(broker.partition(), LEADER, 1, 1, replicas, replicas);
    return broker.partition();
  }

  /// One record, numbered by its sequence.
  private static AppendResult append(Partition partition, int sequence) {
    return Produced.by(partition, Produced.idempotent(5, sequence), (short) -1);
  }

  /// The follower has all that lies below.
  private static void fetch(Partition partition, long offset) {
    ReadRequest request = new ReadRequest();
    request.currentLeaderEpoch = partition.leaderEpoch();
    request.replicaId = FOLLOWER;
    request.fetchOffset = offset;
    request.isolation = ReadRequest.Isolation.LOG_END;
    request.isProgress = true;
    request.maxBytes = 1;
    ReadResult answer = new ReadResult();
    partition.read(request, answer);
    answer.release();
  }
}
