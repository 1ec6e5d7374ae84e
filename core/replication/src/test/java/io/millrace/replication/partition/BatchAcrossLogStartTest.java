package io.millrace.replication.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.replication.follower.CutPoint;
import io.millrace.replication.follower.FetchedOutcome;
import io.millrace.replication.follower.FetchedPartition;
import io.millrace.replication.state.LeaderState;
import io.millrace.virtual.VirtualWorld;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/// A follower that begins where its leader's log begins, in the middle of a batch.
class BatchAcrossLogStartTest {

  private static final int LEADER = 2;
  private static final int EPOCH = 1;
  private static final int RECORDS = 10;
  private static final long START = 4;

  private final VirtualWorld world = VirtualWorld.builder(1).build();

  @Test
  void theFollowerTakesTheWholeBatchAndKeepsItsStart() throws IOException {
    TwoDirectories broker = TwoDirectories.start(world);
    Partition follower = broker.partition();
    int[] replicas = {LEADER, 1};
    Assigned.to(follower, LEADER, EPOCH, 1, replicas, replicas);
    follower.rewrites().cut(EPOCH, new CutPoint.LeaderStartsAbove(0, START));
    assertThat(follower.logEndOffset()).isEqualTo(START);

    FetchedPartition fetched = new FetchedPartition();
    ByteBuffer sent = Produced.batch(RECORDS, 1);
    fetched.recordsLength = sent.limit();
    fetched.highWatermark = RECORDS;
    fetched.logStartOffset = START;
    assertThat(follower.following().onFetched(EPOCH, START, fetched, sent))
        .isEqualTo(FetchedOutcome.SPANS_START);
    follower.rewrites().cut(EPOCH, CutPoint.Within.firstOf(START, fetched, sent));

    assertThat(follower.logStartOffset()).isEqualTo(START);
    assertThat(follower.logEndOffset()).isEqualTo(RECORDS);
    assertThat(follower.highWatermark()).isEqualTo(START);

    follower
        .transitions()
        .apply(new LeaderState(1, EPOCH + 1, 2, new int[] {1}, new int[] {1}, false));
    AppendResult next = Produced.by(follower, Produced.batch(RECORDS, 1));
    assertThat(next.error()).isEqualTo(Errors.NONE);
    assertThat(next.baseOffset()).isEqualTo(RECORDS);
  }
}
