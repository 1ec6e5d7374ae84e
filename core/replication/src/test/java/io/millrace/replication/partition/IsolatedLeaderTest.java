package io.millrace.replication.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.replication.limits.ReplicationSettings;
import io.millrace.virtual.VirtualWorld;
import java.io.IOException;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/// What a leader says to a client that has read or sent more than its log has: one that was
/// replaced without hearing of it must not call wrong what its successor has.
class IsolatedLeaderTest {

  private static final int EPOCH = 1;

  private final VirtualWorld world = VirtualWorld.builder(1).build();

  @Test
  void anOffsetBeyondTheLogIsOutOfRange() throws IOException {
    TwoDirectories broker = broker();

    assertThat(read(broker, 1, -1)).isEqualTo(Errors.OFFSET_OUT_OF_RANGE);
    assertThat(read(broker, 1, EPOCH + 1)).isEqualTo(Errors.OFFSET_OUT_OF_RANGE);
  }

  @Test
  void withoutNewsOfTheMetadataItDoubtsThatItLeads() throws IOException {
    TwoDirectories broker = broker();
    broker.hearsOfMetadata = false;

    assertThat(read(broker, 1, -1)).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
    assertThat(read(broker, 1, EPOCH + 1)).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
    assertThat(read(broker, 0, -1)).isEqualTo(Errors.NONE);
    assertThat(read(broker, -1, -1)).isEqualTo(Errors.OFFSET_OUT_OF_RANGE);
  }

  @Test
  void aGapInAProducersSequenceIsOneOnlyWithNewsOfTheMetadata() throws IOException {
    TwoDirectories broker = broker();
    assertThat(append(broker, 0)).isEqualTo(Errors.NONE);
    assertThat(append(broker, 2))
        .as("it may have refused the one before when it did not know yet that it leads")
        .isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);

    world.runFor(1_000_000_000L);
    assertThat(append(broker, 2)).isEqualTo(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);

    broker.hearsOfMetadata = false;
    assertThat(append(broker, 2)).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
    assertThat(append(broker, 1)).isEqualTo(Errors.NONE);
  }

  @Test
  void patienceIsTwoRecordsOfAnIdleLog() {
    assertThat(ReplicationSettings.DEFAULTS.metadataPatienceNanos()).isEqualTo(1_000_000_000L);
  }

  private TwoDirectories broker() throws IOException {
    TwoDirectories broker = TwoDirectories.start(world);
    int[] replicas = {1, 2};
    Assigned.to(broker.partition(), 1, EPOCH, 1, replicas, replicas);
    return broker;
  }

  private static Errors append(TwoDirectories broker, int sequence) {
    return Produced.by(broker.partition(), Produced.idempotent(5, sequence)).error();
  }

  private static Errors read(TwoDirectories broker, long offset, int lastFetchedEpoch) {
    ReadRequest request = new ReadRequest();
    request.fetchOffset = offset;
    request.lastFetchedEpoch = lastFetchedEpoch;
    request.maxBytes = 1 << 20;
    ReadResult answer = new ReadResult();
    broker.partition().read(request, answer);
    answer.release();
    return answer.error();
  }
}
