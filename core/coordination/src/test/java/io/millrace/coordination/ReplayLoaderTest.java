package io.millrace.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.execution.ShardLoops;
import io.millrace.coordination.execution.WorldTime;
import io.millrace.coordination.log.CoordinatorLog;
import io.millrace.coordination.log.CoordinatorLogs;
import io.millrace.coordination.replay.ReplayLoader;
import io.millrace.virtual.VirtualNode;
import io.millrace.virtual.VirtualWorld;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.coordinator.common.runtime.CoordinatorLoader.LoadSummary;
import org.apache.kafka.coordinator.common.runtime.CoordinatorPlayback;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordSerde;
import org.apache.kafka.coordinator.group.generated.OffsetCommitKey;
import org.apache.kafka.coordinator.group.generated.OffsetCommitValue;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Shards that wait for their turn to load, on one loop.
final class ReplayLoaderTest {
  private static final int SHARDS = 4;

  private final VirtualWorld world = VirtualWorld.builder(1).loops(1).build();
  private final VirtualNode node = world.node("node");
  private final List<MemoryLog> logs = new ArrayList<>();

  /// Shards whose replicas do not lead, and those of them that the metadata names no more.
  private final Set<Integer> late = new HashSet<>();

  private final Set<Integer> deposed = new HashSet<>();
  private final Set<Integer> tooLarge = new HashSet<>();
  private final ReplayLoader loader =
      new ReplayLoader(
          new CoordinatorLogs() {
            @Override
            public @Nullable CoordinatorLog leading(TopicPartition shard) {
              return late.contains(shard.partition()) ? null : logs.get(shard.partition());
            }

            @Override
            public boolean isElected(TopicPartition shard) {
              return !deposed.contains(shard.partition());
            }
          },
          new ShardLoops(node.loops()),
          node.workers(),
          new WorldTime(node.clock()),
          new GroupCoordinatorRecordSerde(),
          4_096,
          (shard, _, _) -> !tooLarge.contains(shard.partition()));

  @BeforeEach
  void write() {
    GroupCoordinatorRecordSerde serde = new GroupCoordinatorRecordSerde();
    CoordinatorRecord commit =
        CoordinatorRecord.record(
            new OffsetCommitKey().setGroup("group").setTopic("orders").setPartition(0),
            new ApiMessageAndVersion(
                new OffsetCommitValue().setOffset(1).setMetadata("").setCommitTimestamp(1),
                (short) 3));
    for (int i = 0; i < SHARDS; i++) {
      MemoryLog log = new MemoryLog(node.loops().getFirst());
      log.store(
          MemoryRecords.withRecords(
              Compression.NONE,
              new SimpleRecord(1, serde.serializeKey(commit), serde.serializeValue(commit))));
      logs.add(log);
    }
  }

  private List<CompletableFuture<LoadSummary>> loadAll() {
    List<CompletableFuture<LoadSummary>> loads = new ArrayList<>();
    node.loops()
        .getFirst()
        .execute(() -> {
          for (int i = 0; i < SHARDS; i++) {
            TopicPartition shard = new TopicPartition(Topic.GROUP_METADATA_TOPIC_NAME, i);
            loads.add(loader.load(shard, new Discarding()));
          }
        });
    world.runFor(100_000_000);
    return loads;
  }

  @Test
  void shardsThatCannotBeReadKeepNobodyWaitingForLong() {
    logs.get(0).spoilLastBatch();
    logs.get(1).spoilLastBatch();
    List<CompletableFuture<LoadSummary>> loads = loadAll();
    assertThat(loads).noneMatch(CompletableFuture::isDone);

    world.runFor(31_000_000_000L);
    assertThat(loads.subList(2, SHARDS)).allMatch(CompletableFuture::isDone);
    assertThat(loads.subList(0, 2)).noneMatch(CompletableFuture::isDone);

    logs.get(1).mendLastBatch();
    world.runFor(5_000_000_000L);
    assertThat(loads.get(1).join().numRecords()).isEqualTo(1);
    assertThat(loads.get(0)).isNotDone();
  }

  @Test
  void aShardWaitsForItsReplicaToLeadWhileTheMetadataNamesIt() {
    late.addAll(List.of(0, 1));
    List<CompletableFuture<LoadSummary>> loads = loadAll();
    world.runFor(60_000_000_000L);
    assertThat(loads.subList(0, 2)).noneMatch(CompletableFuture::isDone);
    assertThat(loads.subList(2, SHARDS)).allMatch(CompletableFuture::isDone);

    late.remove(0);
    deposed.add(1);
    world.runFor(100_000_000);
    assertThat(loads.get(0).join().numRecords()).isEqualTo(1);
    assertThat(loads.get(1).exceptionNow()).isInstanceOf(NotLeaderOrFollowerException.class);
  }

  @Test
  void aShardWaitsUntilItFitsTheHeapOrIsLedElsewhere() {
    tooLarge.addAll(List.of(0, 1));
    List<CompletableFuture<LoadSummary>> loads = loadAll();
    assertThat(loads).map(CompletableFuture::isDone).containsExactly(false, false, true, true);

    tooLarge.remove(0);
    late.add(1);
    deposed.add(1);
    world.runFor(1_000_000_000);
    assertThat(loads.get(0).join().numRecords()).isEqualTo(1);
    assertThat(loads.get(1).exceptionNow()).isInstanceOf(NotLeaderOrFollowerException.class);
  }

  /// More of them than may load at a time.
  @Test
  void shardsThatCannotBeReadTakeTurns() {
    logs.forEach(MemoryLog::spoilLastBatch);
    List<CompletableFuture<LoadSummary>> loads = loadAll();
    world.runFor(120_000_000_000L);

    logs.forEach(MemoryLog::mendLastBatch);
    world.runFor(6_000_000_000L);

    assertThat(loads).allMatch(CompletableFuture::isDone);
  }

  /// A shard that takes everything and keeps nothing.
  private static final class Discarding implements CoordinatorPlayback<CoordinatorRecord> {
    @Override
    public void replay(
        long offset, long producerId, short producerEpoch, CoordinatorRecord record) {}

    @Override
    public void replayEndTransactionMarker(
        long producerId, short producerEpoch, TransactionResult result) {}

    @Override
    public void updateLastWrittenOffset(long offset) {}

    @Override
    public void updateLastCommittedOffset(long offset) {}
  }
}
