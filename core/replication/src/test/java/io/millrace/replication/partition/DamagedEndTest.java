package io.millrace.replication.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.RepairOutcome;
import io.millrace.log.config.LogConfig;
import io.millrace.log.segment.CorruptRange;
import io.millrace.replication.state.LeaderState;
import io.millrace.replication.state.TopicSettings;
import io.millrace.virtual.VirtualWorld;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A replica whose last batch has rotted, header and all, comes to lead. It does not know how many
/// offsets it has; its follower, which has the batch, does.
class DamagedEndTest {

  private static final LogConfig SYNCED =
      LogConfig.of(Map.of(TopicConfig.FLUSH_MESSAGES_INTERVAL_CONFIG, "1"));
  private static final Path LOG = Path.of("/first/orders-0/00000000000000000000.log");
  private static final int FOLLOWER = 2;
  private static final int EPOCH = 5;
  private static final int RECORDS = 3;
  private static final int HEADER = 61;

  private final VirtualWorld world = VirtualWorld.builder(4).build();
  private ByteBuffer sound = ByteBuffer.allocate(0);
  private int size;

  @BeforeEach
  void write() throws IOException {
    TwoDirectories before = new TwoDirectories(world, SYNCED, TwoDirectories.FIRST);
    append(before);
    append(before);
    world.runFor(1_000_000_000L);
    sound = ByteBuffer.wrap(before.node.disk().read(LOG));
    size = sound.limit() / 2;
    for (int at = 0; at < HEADER; at++) {
      before.node.disk().flipBit(LOG, 8L * (size + at) + 6);
    }
    before.node.powerOff();
  }

  private static Errors append(TwoDirectories broker) {

    return Produced.by(broker.partition(), Produced.batch(RECORDS, 100)).error();
  }

  private TwoDirectories leader() throws IOException {
    TwoDirectories broker = new TwoDirectories(world, SYNCED, TwoDirectories.FIRST);
    int[] both = {1, FOLLOWER};
    broker
        .partition()
        .transitions()
        .apply(new LeaderState(1, EPOCH, 1, both, both, false), new TopicSettings(SYNCED, 1));
    return broker;
  }

  /// The follower's log ends behind the second batch.
  private static ReadResult fetch(Partition leader) {
    ReadRequest request = new ReadRequest();
    request.replicaId = FOLLOWER;
    request.fetchOffset = 2 * RECORDS;
    request.lastFetchedEpoch = 0;
    request.currentLeaderEpoch = EPOCH;
    request.followerLogStart = 0;
    request.maxBytes = 1;
    request.isolation = ReadRequest.Isolation.LOG_END;
    request.isProgress = true;
    ReadResult answer = new ReadResult();
    leader.read(request, answer);
    return answer;
  }

  @Test
  void isRepairedFromTheFollowerWhichKeepsWhatItHas() throws IOException {
    TwoDirectories broker = leader();
    Partition partition = broker.partition();
    assertThat(fetch(partition).error()).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
    CorruptRange damage = broker.repairs.getLast();
    assertThat(partition.corruption().isLeadersEnd(damage)).isTrue();

    RepairOutcome outcome = partition.corruption().repair(damage, sound, size, size);
    partition.corruption().sync(damage, ((RepairOutcome.Whole) outcome).file());

    world.runFor(1_000_000_000L);
    ReadResult fetched = fetch(partition);
    assertThat(fetched.error()).isEqualTo(Errors.NONE);
    assertThat(fetched.diverging).isNull();
    assertThat(partition.highWatermark()).isEqualTo(2 * RECORDS);
    assertThat(append(broker)).isEqualTo(Errors.NONE);
    assertThat(partition.logEndOffset()).isEqualTo(3 * RECORDS);
    assertThat(partition.hosted().log().epochs().epochForOffset(2 * RECORDS - 1)).isZero();
  }

  @Test
  void theFollowerIsCutWhenNobodyHasIt() throws IOException {
    TwoDirectories broker = leader();
    broker.partition().corruption().markLost(broker.repairs.getLast());

    assertThat(fetch(broker.partition()).diverging).isNotNull();
  }

  /// What it has heard to be committed may end before.
  @Test
  void aFollowerShowsItsLeaderAllThatItHas() throws IOException {
    TwoDirectories follower = leader();
    Partition partition = follower.partition();
    int[] both = {1, FOLLOWER};
    partition.transitions().apply(new LeaderState(FOLLOWER, EPOCH + 1, 2, both, both, false));
    ReadRequest request = new ReadRequest();
    request.replicaId = FOLLOWER;
    request.leaderOnly = true;
    request.maxBytes = 1;
    request.minOneBatch = true;
    request.isolation = ReadRequest.Isolation.LOG_END;
    ReadResult answer = new ReadResult();

    partition.read(request, answer);

    assertThat(answer.error()).isEqualTo(Errors.NONE);
    assertThat(answer.bytes()).isPositive();
    request.replicaId = 3;
    partition.read(request, answer);
    assertThat(answer.error()).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
  }
}
