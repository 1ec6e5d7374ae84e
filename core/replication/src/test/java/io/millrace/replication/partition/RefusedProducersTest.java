package io.millrace.replication.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.config.LogConfig;
import io.millrace.replication.state.LeaderState;
import io.millrace.replication.state.TopicSettings;
import io.millrace.virtual.VirtualWorld;
import java.io.IOException;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/// A producer has several batches on the way. The first is refused, and the reason is gone before
/// the last arrives.
class RefusedProducersTest {

  private static final int[] REPLICAS = {1, 2, 3};

  private final VirtualWorld world = VirtualWorld.builder(1).build();
  private int partitionEpoch;

  @Test
  void aNewProducerDoesNotBeginInTheMiddle() throws IOException {
    TwoDirectories broker = broker();
    inSync(broker, 1);
    assertThat(append(broker, 0)).isEqualTo(Errors.NOT_ENOUGH_REPLICAS);
    assertThat(append(broker, 1)).isEqualTo(Errors.NOT_ENOUGH_REPLICAS);

    inSync(broker, 1, 2);
    assertThat(append(broker, 2)).isEqualTo(Errors.NOT_ENOUGH_REPLICAS);

    for (int sequence = 0; sequence < 4; sequence++) {
      assertThat(append(broker, sequence)).isEqualTo(Errors.NONE);
    }
  }

  @Test
  void aNewLeaderWaitsForTheFirstBatchThatItRefusedAsFollower() throws IOException {
    TwoDirectories broker = broker();
    lead(broker, 2, 1);
    assertThat(append(broker, 0)).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);

    lead(broker, 1, 2);
    assertThat(append(broker, 1)).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);

    for (int sequence = 0; sequence < 3; sequence++) {
      assertThat(append(broker, sequence)).isEqualTo(Errors.NONE);
    }
  }

  @Test
  void aLeaderWaitsForTheFirstBatchThatWentToItsPredecessor() throws IOException {
    TwoDirectories broker = broker();
    lead(broker, 1, 2);
    world.runFor(60_000_000_000L);

    assertThat(append(broker, 1)).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
    assertThat(append(broker, 2)).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);

    for (int sequence = 0; sequence < 3; sequence++) {
      assertThat(append(broker, sequence)).isEqualTo(Errors.NONE);
    }
  }

  @Test
  void aProducerWhoseStateHasExpiredGoesOnWithItsRetry() throws IOException {
    TwoDirectories broker = broker();
    lead(broker, 1, 2);
    assertThat(append(broker, 700)).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
    assertThat(append(broker, 701)).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);

    assertThat(append(broker, 700)).isEqualTo(Errors.NONE);
    assertThat(append(broker, 701)).isEqualTo(Errors.NONE);
  }

  @Test
  void theFirstLeaderOfAPartitionSoonTakesAnySequenceAtOnce() throws IOException {
    TwoDirectories broker = broker();
    lead(broker, 1, 0);
    world.runFor(1_000_000_000L);

    assertThat(append(broker, 700)).isEqualTo(Errors.NONE);
  }

  @Test
  void aKnownProducerIsNotToldThatBatchesAreMissing() throws IOException {
    TwoDirectories broker = broker();
    inSync(broker, 1, 2);
    world.runFor(2_000_000_000L);
    assertThat(append(broker, 0)).isEqualTo(Errors.NONE);
    inSync(broker, 1);
    assertThat(append(broker, 1)).isEqualTo(Errors.NOT_ENOUGH_REPLICAS);

    inSync(broker, 1, 2);
    assertThat(append(broker, 0)).as("a repetition").isEqualTo(Errors.NONE);
    assertThat(append(broker, 2)).isEqualTo(Errors.NOT_ENOUGH_REPLICAS);
    assertThat(append(broker, 1)).isEqualTo(Errors.NONE);
    assertThat(append(broker, 2)).isEqualTo(Errors.NONE);
  }

  @Test
  void whoGaveUpTheRefusedBatchHearsOfTheGapInTheEnd() throws IOException {
    TwoDirectories broker = broker();
    inSync(broker, 1, 2);
    assertThat(append(broker, 0)).isEqualTo(Errors.NONE);
    inSync(broker, 1);
    assertThat(append(broker, 1)).isEqualTo(Errors.NOT_ENOUGH_REPLICAS);
    inSync(broker, 1, 2);

    world.runFor(RefusedProducers.PATIENCE_NANOS + 1);

    assertThat(append(broker, 2)).isEqualTo(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
  }

  private TwoDirectories broker() throws IOException {
    return TwoDirectories.start(world);
  }

  private void inSync(TwoDirectories broker, int... isr) {
    apply(broker, new LeaderState(1, 1, ++partitionEpoch, REPLICAS, isr, false));
  }

  private void lead(TwoDirectories broker, int leader, int epoch) {
    apply(broker, new LeaderState(leader, epoch, ++partitionEpoch, REPLICAS, REPLICAS, false));
  }

  private static void apply(TwoDirectories broker, LeaderState state) {
    broker.partition().transitions().apply(state, new TopicSettings(LogConfig.DEFAULTS, 2));
  }

  private static Errors append(TwoDirectories broker, int sequence) {
    return Produced.by(broker.partition(), Produced.idempotent(5, sequence), (short) -1).error();
  }
}
