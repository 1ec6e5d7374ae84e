package io.millrace.replication.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.append.AppendOrigin;
import io.millrace.log.config.LogConfig;
import io.millrace.replication.state.LeaderState;
import io.millrace.replication.state.TopicSettings;
import io.millrace.virtual.VirtualWorld;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Which acknowledgements wait for a sync, and which end a consumer is told meanwhile.
class SyncBeforeAckTest {

  private static final int[] REPLICAS = {1, 2};

  private final VirtualWorld world = VirtualWorld.builder(1).build();

  @ParameterizedTest
  @CsvSource({
    "false, 1000, -1, true",
    "false, 1000, 1, false",
    "false, 1, 1, true",
    "true, 1000, -1, false",
    "true, 1, -1, true"
  })
  void anAppendWaitsAsItsSettingsAndAcksRequire(
      boolean caching, long flushMessages, short acks, boolean waits) throws IOException {
    Partition partition =
        lead(
            LogConfig.DEFAULTS
                .with(LogConfig.WRITE_CACHING, caching)
                .with("flush.messages", flushMessages));
    AppendResult append = Produced.by(partition, Produced.batch(3, 10), acks);
    assertThat(append.awaitOffset()).isEqualTo(waits ? 3 : AppendResult.ACKED);
    assertThat(partition.highWatermark()).isEqualTo(caching && !waits ? 3 : 0);
    settle();
    assertThat(partition.highWatermark()).isEqualTo(3);
  }

  @Test
  void turningWriteCachingOffSyncsTheEarlierRecords() throws IOException {
    Partition partition = lead(Assigned.CACHING);
    Produced.by(partition, Produced.batch(3, 10));
    settle();
    assertThat(partition.hosted().log().durableEnd()).isZero();

    partition.transitions().configure(new TopicSettings(LogConfig.DEFAULTS, 1));
    settle();
    assertThat(partition.hosted().log().durableEnd()).isEqualTo(3);
  }

  @Test
  void aTransactionMarkerWaitsForItsSyncDespiteWriteCaching() throws IOException {
    Partition partition = lead(Assigned.CACHING);
    Produced.by(partition, Produced.batch(3, 10));
    appendMarker(partition);
    assertThat(partition.highWatermark()).isEqualTo(3);
    settle();
    assertThat(partition.hosted().log().durableEnd()).isEqualTo(4);

    Produced.by(partition, Produced.batch(1, 10));
    assertThat(partition.highWatermark()).isEqualTo(5);
    settle();
    assertThat(partition.hosted().log().durableEnd()).isEqualTo(4);
  }

  @Test
  void aNewLeaderReportsTheEndOfItsLogUntilTheFollowersHaveConfirmedIt() throws IOException {
    Partition partition = withUncommittedRecords();
    assertThat(read(partition).reportedHighWatermark()).isZero();

    elect(partition, 1, 2, REPLICAS);
    ReadResult result = read(partition);
    assertThat(result.bytes()).isZero();
    assertThat(result.reportedHighWatermark()).isEqualTo(3);
    assertThat(result.reportedStableOffset()).isEqualTo(3);
  }

  @Test
  void aFollowerReportsNoEndThatItsLeaderMayHavePassed() throws IOException {
    Partition partition = withUncommittedRecords();
    elect(partition, 2, 2, REPLICAS);
    assertThat(read(partition).reportedHighWatermark()).isEqualTo(3);

    elect(partition, 2, 3, new int[] {2});
    assertThat(read(partition).error()).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
  }

  private Partition lead(LogConfig config) throws IOException {
    return new TwoDirectories(world, config, TwoDirectories.FIRST).partition();
  }

  private Partition withUncommittedRecords() throws IOException {
    Partition partition = lead(LogConfig.DEFAULTS);
    elect(partition, 1, 1, REPLICAS);
    Produced.by(partition, Produced.batch(3, 10));
    settle();
    return partition;
  }

  private void settle() {
    world.runFor(900_000_000L);
  }

  private static void elect(Partition partition, int leader, int epoch, int[] isr) {
    partition.transitions().apply(new LeaderState(leader, epoch, epoch, REPLICAS, isr, false));
  }

  private static ReadResult read(Partition partition) {
    var request = new ReadRequest();
    request.leaderOnly = false;
    request.maxBytes = 1 << 20;
    var result = new ReadResult();
    partition.read(request, result);
    return result;
  }

  private static void appendMarker(Partition partition) {
    var commit = new EndTransactionMarker(ControlRecordType.COMMIT, 0);
    ByteBuffer marker =
        MemoryRecords.withEndTransactionMarker(1_000L, 5, (short) 0, commit).buffer();
    var result = new AppendResult();
    partition
        .appends()
        .append(
            marker,
            0,
            marker.limit(),
            (short) -1,
            AppendOrigin.COORDINATOR,
            ApiKeys.PRODUCE.latestVersion(),
            -1,
            result);
    assertThat(result.error()).isEqualTo(Errors.NONE);
  }
}
