package io.millrace.replication.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.config.LogConfig;
import io.millrace.replication.limits.ThrottledReplicas;
import io.millrace.replication.state.LeaderState;
import io.millrace.replication.state.TopicSettings;
import io.millrace.virtual.VirtualWorld;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

/// What a leader sends while its quota is used up.
class ThrottledReplicationTest {

  private static final int LEADER = 1;
  private static final int IN_SYNC = 2;
  private static final int CATCHING_UP = 3;

  private final VirtualWorld world = VirtualWorld.builder(1).build();

  @Test
  void onlyAThrottledFollowerThatIsNotInSyncWaits() throws IOException {
    TwoDirectories broker = leader(ThrottledReplicas.parse("0:1", LEADER));
    broker.quotas.leader().limit(1_000);
    assertThat(bytesFor(broker, CATCHING_UP)).isPositive();

    broker.quotas.leader().record(5_000);

    assertThat(bytesFor(broker, CATCHING_UP)).isZero();
    assertThat(bytesFor(broker, IN_SYNC)).isPositive();
    world.runFor(5_000_000_000L);
    assertThat(bytesFor(broker, CATCHING_UP)).isPositive();
  }

  @Test
  void aReplicaThatIsNotNamedIsNotThrottled() throws IOException {
    TwoDirectories broker = leader(ThrottledReplicas.parse("1:1,0:2", LEADER));
    broker.quotas.leader().limit(1_000);
    broker.quotas.leader().record(5_000);

    assertThat(bytesFor(broker, CATCHING_UP)).isPositive();
  }

  private TwoDirectories leader(ThrottledReplicas throttled) throws IOException {
    TwoDirectories broker = TwoDirectories.start(world);
    int[] replicas = {LEADER, IN_SYNC, CATCHING_UP};
    int[] isr = {LEADER, IN_SYNC};
    broker
        .partition()
        .transitions()
        .apply(
            new LeaderState(LEADER, 1, 1, replicas, isr, false),
            new TopicSettings(LogConfig.DEFAULTS, 1, throttled, ThrottledReplicas.NONE, 1));
    ByteBuffer batch = Produced.batch(1, 100);
    Produced.by(broker.partition(), batch);
    return broker;
  }

  private static int bytesFor(TwoDirectories broker, int follower) {
    ReadRequest request = new ReadRequest();
    request.currentLeaderEpoch = 1;
    request.replicaId = follower;
    request.isolation = ReadRequest.Isolation.LOG_END;
    request.maxBytes = 1 << 20;
    ReadResult answer = new ReadResult();
    broker.partition().read(request, answer);
    int bytes = answer.bytes();
    answer.release();
    return bytes;
  }
}
