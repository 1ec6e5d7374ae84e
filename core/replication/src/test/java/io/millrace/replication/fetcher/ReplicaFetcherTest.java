package io.millrace.replication.fetcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.peer.Peers;
import io.millrace.replication.follower.FetchedOutcome;
import io.millrace.replication.follower.FetchedPartition;
import io.millrace.replication.limits.ReplicationQuotas;
import io.millrace.replication.limits.ReplicationSettings;
import io.millrace.replication.partition.Assigned;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.partition.Produced;
import io.millrace.replication.partition.TwoDirectories;
import io.millrace.runtime.World;
import io.millrace.virtual.VirtualWorld;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// When a fetcher asks its leader: a request acknowledges what was fetched before it, so all of the
/// fetcher's partitions wait while one of them has something to write down.
class ReplicaFetcherTest {

  private static final int LEADER = 2;
  private static final int EPOCH = 1;

  private final VirtualWorld world = VirtualWorld.builder(1).build();
  private final TwoDirectories broker;
  private final ReplicaFetcher fetcher;
  private final FetchMetrics metrics = new FetchMetrics();
  private int asked;

  ReplicaFetcherTest() throws IOException {
    broker = TwoDirectories.start(world);
    fetcher = new ReplicaFetcher(new Host(), LEADER, broker.node.loops().getFirst(), metrics, true);
  }

  @Test
  void nobodyWaitsForWhatIsNoLongerFollowed() throws IOException {
    FollowedPartition unfinished = followed(withAnUnfinishedDeletion());
    FollowedPartition other = followed(broker.leadAnother(1));

    run(() -> fetcher.addPartitions(List.of(unfinished, other)));
    assertThat(asked).isZero();

    run(() -> fetcher.removePartition(unfinished.key, EPOCH));
    assertThat(asked).isPositive();
  }

  @Test
  void replicasThatCatchUpWaitForTheDiskTogetherAndThoseInSyncAlone() throws IOException {
    List<FollowedPartition> all = new ArrayList<>();
    for (int i = 1; i <= 5; i++) {
      FollowedPartition one = followed(broker.leadAnother(i));
      one.inSession = true;
      one.inSync = i <= 2;
      all.add(one);
    }
    Map<List<FollowedPartition>, Long> held = new LinkedHashMap<>();
    DiskWaits waits = new DiskWaits(held::put);

    waits.onAppended(all.get(0), 7_000_000);
    waits.onAppended(all.get(1), 900_000);
    waits.onAppended(all.get(2), 900_000);
    waits.onAppended(all.get(3), 900_000);
    waits.onResponseRead(all);

    assertThat(held)
        .containsExactly(
            Map.entry(all.subList(0, 1), 7_000_000L), Map.entry(all.subList(2, 5), 1_800_000L));
  }

  @Test
  void aSlowDiskAppendsCopiesLaterAndOnlyUpToALimit() throws IOException {
    var appends = new SlowDiskAppends(new Host(), fetcher.loop());
    ByteBuffer response =
        MemoryRecords.withRecords(
                0,
                Compression.NONE,
                EPOCH,
                new SimpleRecord(new byte[SlowDiskAppends.MAX_PENDING_BYTES]))
            .buffer();
    var fetched = new FetchedPartition();
    fetched.recordsLength = response.limit();
    FollowedPartition one = followed(broker.partition());
    List<FetchedOutcome> outcomes = new ArrayList<>();
    BooleanSupplier submit =
        () -> appends.submit(one, 0, fetched, response, (outcome, _, _) -> outcomes.add(outcome));

    run(() -> {
      assertThat(submit.getAsBoolean()).isTrue();
      assertThat(submit.getAsBoolean()).isFalse();
      assertThat(one.partition.logEndOffset()).isZero();
      Arrays.fill(response.array(), (byte) 0);
    });
    run(() -> assertThat(submit.getAsBoolean()).isTrue());

    assertThat(outcomes).containsExactly(FetchedOutcome.TAKEN, FetchedOutcome.STALE);
    assertThat(one.partition.logEndOffset()).isOne();
  }

  @Test
  void aPartitionCountsAsFailedUntilItAppendsOrIsRemoved() {
    var leader = new LeaderConnection(new Host(), LEADER, fetcher.loop(), metrics, "test", fetcher);
    var responses = new PartitionResponses(new Host(), fetcher.loop(), fetcher, leader);
    FollowedPartition one = followed(broker.partition());
    ByteBuffer sound =
        MemoryRecords.withRecords(0, Compression.NONE, EPOCH, new SimpleRecord(new byte[1]))
            .buffer();
    ByteBuffer corrupt = ByteBuffer.wrap(sound.array().clone()).put(sound.limit() - 2, (byte) 1);
    var fetched = new FetchedPartition();
    fetched.recordsLength = sound.limit();
    fetched.divergingEpoch = -1;
    fetched.readOffset = -1;
    List<Integer> counts = new ArrayList<>();

    for (ByteBuffer response : List.of(corrupt, corrupt, sound, corrupt)) {
      one.fetchOffset = one.partition.logEndOffset();
      run(() -> responses.process(one, fetched, response));
      counts.add(metrics.failedPartitions.get());
    }
    run(() -> fetcher.remove(one));

    assertThat(counts).containsExactly(1, 1, 0, 1);
    assertThat(metrics.failedPartitions).hasValue(0);
  }

  /// Its new log start is not on the disk, and will not be.
  private Partition withAnUnfinishedDeletion() {
    broker.storesLogStarts = false;
    Partition partition = broker.partition();
    ByteBuffer batch = Produced.batch(1, 1);
    Produced.by(partition, batch);
    partition.deletions().deleteRecords(1);
    return partition;
  }

  private static FollowedPartition followed(Partition partition) {
    int[] replicas = {1, LEADER};
    Assigned.to(partition, LEADER, EPOCH, 1, replicas, replicas);
    return new FollowedPartition(partition, EPOCH);
  }

  private void run(Runnable step) {
    fetcher.loop().execute(step);
    world.runFor(1_000_000_000L);
  }

  /// A broker that does not know where the leader is, and counts how often it is asked.
  private final class Host implements FetcherHost {

    @Override
    public World world() {
      return broker.node;
    }

    @Override
    public Peers peers() {
      return new Peers(broker.node, "PLAINTEXT");
    }

    @Override
    public ReplicationSettings settings() {
      return broker.settings();
    }

    @Override
    public ReplicationQuotas quotas() {
      return broker.quotas;
    }

    @Override
    public int brokerId() {
      return 1;
    }

    @Override
    public long brokerEpoch() {
      return 1;
    }

    @Override
    public @Nullable Address addressOf(int id) {
      asked++;
      return null;
    }
  }
}
