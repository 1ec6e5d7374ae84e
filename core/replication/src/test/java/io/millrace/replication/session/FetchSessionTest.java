package io.millrace.replication.session;

import static io.millrace.replication.session.TestFetch.newSession;
import static io.millrace.replication.session.TestFetch.sessionless;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.replication.partition.Assigned;
import io.millrace.replication.partition.LocalPartitions;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.partition.Produced;
import io.millrace.replication.partition.ReadRequest;
import io.millrace.runtime.Application;
import io.millrace.runtime.budget.Budget;
import io.millrace.runtime.real.RealWorld;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Which partitions a request reads, and how long its subscriptions stand.
class FetchSessionTest {

  private static final int[] ALL = {0, 1, 2, 3};
  private static final int APPENDS = 2_000;
  private static final long REFRESH_NANOS = 1_000;

  private final RealWorld world = RealWorld.builder().loops(1).build();
  private final List<Partition> partitions = new ArrayList<>();
  private FetchContext connection = connect(1 << 20);
  private long now;
  private int epoch;

  /// The partitions that the last request has read, and those in its response.
  private final List<Integer> read = new ArrayList<>();

  private final List<Integer> included = new ArrayList<>();

  @TempDir private Path directory;

  private FetchContext connect(long heapBytes) {
    var limits =
        new FetchSessions.Limits(
            10, new Budget("sessions", Budget.BYTES, heapBytes), REFRESH_NANOS);
    return new FetchContext(
        new FetchSessions(world.clock(), world.loops().getFirst(), limits, new Random(1)),
        () -> Application.UNKNOWN);
  }

  @BeforeEach
  void lead() throws IOException {
    LocalPartitions local = new LocalPartitions(world, directory);
    for (int index : ALL) {
      partitions.add(local.make(new TopicIdPartition(new Uuid(1, 2), index, "orders"), 1));
      assign(index, 0, 1);
    }
  }

  @AfterEach
  void close() {
    world.close();
  }

  @Test
  void aBatchCostsAConsumerOneRead() {
    fetch(newSession(ALL));
    assertThat(fetch(next())).isEmpty();

    append(3);
    assertThat(fetch(next())).containsExactly(3);
    assertThat(included).containsExactly(3);
    assertThat(fetch(next().at(3, 1))).isEmpty();
    assertThat(included).isEmpty();
  }

  @Test
  void alsoWithoutASession() {
    assertThat(fetch(sessionless(ALL))).containsExactly(0, 1, 2, 3);

    append(2);
    assertThat(fetch(sessionless(3, 2, 1, 0))).containsExactly(2);
    assertThat(included).containsExactly(3, 2, 1, 0);
    assertThat(fetch(sessionless(ALL).at(2, 1))).isEmpty();
    assertThat(included).containsExactly(0, 1, 2, 3);
  }

  @Test
  void anotherOffsetLeaderEpochOrPermissionIsChecked() {
    append(0);
    fetch(sessionless().at(0, 1));
    assertThat(fetch(sessionless().at(0, 0))).containsExactly(0);
    assertThat(fetch(sessionless().at(0, 0))).as("the same records again").containsExactly(0);

    TestFetch newerEpoch = sessionless().at(0, 1);
    newerEpoch.leaderEpoch = 1;
    assertThat(fetch(newerEpoch)).containsExactly(0);
    assertThat(fetch(newerEpoch)).as("after an error").containsExactly(0);

    fetch(newSession(1, 2));
    TestFetch afterAclChange = next();
    afterAclChange.authorizationVersion = 1;
    assertThat(fetch(afterAclChange)).containsExactly(1, 2);
  }

  @Test
  void partitionsThatReturnedRecordsAreReadLast() {
    fetch(newSession(ALL));
    append(1);
    fetch(next());

    for (int index : ALL) {
      append(index);
    }
    assertThat(fetch(next().at(1, 1))).containsExactly(0, 2, 3, 1);
  }

  @Test
  void aNewLogStartIsReportedWithoutARefresh() throws IOException {
    append(0);
    fetch(newSession().at(0, 1));

    partitions.get(0).guarded(log -> log.incrementLogStartOffset(1));
    fetch(next());
    assertThat(included).containsExactly(0);
  }

  @Test
  void theLogStartIsReportedAgainIfAFollowerRestartsWithoutIt() throws IOException {
    append(0);
    partitions.get(0).guarded(log -> log.incrementLogStartOffset(1));
    assign(0, 1, 1, 2);
    fetch(newSession().at(0, 1).startingAt(0, 0).from(2));

    fetch(next().at(0, 1).startingAt(0, 0).from(2));
    assertThat(included).containsExactly(0);
    fetch(next().from(2));
    assertThat(included).isEmpty();
    fetch(next().at(0, 1).startingAt(0, 1).from(2));
    assertThat(included).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anUncommittedAppendConcernsOnlyAFollower(boolean follower) {
    int replicaId = follower ? 2 : -1;
    assign(3, 1, 1, 2);
    fetch(newSession(3).from(replicaId));

    append(3);
    assertThat(fetch(next().from(replicaId))).hasSize(follower ? 1 : 0);
    assertThat(partitions.get(3).watchers().hasConsumers()).isEqualTo(!follower);
  }

  @Test
  void onlyAFollowersPartitionsAreRefreshedAndOneAfterTheOther() {
    fetch(newSession(ALL));
    now += 10 * REFRESH_NANOS;
    assertThat(fetch(next())).isEmpty();

    for (int index : ALL) {
      assign(index, 1, 1, 2);
    }
    fetch(newSession(ALL).from(2));
    List<Integer> refreshed = new ArrayList<>();
    for (int _ : ALL) {
      now += REFRESH_NANOS / ALL.length;
      assertThat(fetch(next().from(2))).hasSize(1);
      refreshed.addAll(read);
    }
    assertThat(refreshed).containsExactlyInAnyOrder(0, 1, 2, 3);
  }

  @Test
  void subscriptionsEndWithTheirPartitionOrConnection() {
    fetch(newSession(0, 1));
    fetch(next().forgetting(0));
    assertThat(subscribed()).containsExactly(1);
    TestFetch resumed = next();

    fetch(sessionless(2, 3));
    fetch(sessionless(3));
    assertThat(subscribed()).containsExactly(1, 3);
    connection.close();
    assertThat(subscribed()).isEmpty();

    append(1);
    assertThat(fetch(resumed)).containsExactly(1);
  }

  @Test
  void aReaderThatStopsIsUnsubscribedAndMissesNothing() {
    fetch(newSession(0));
    for (int i = 0; i < 100; i++) {
      append(0);
    }
    assertThat(subscribed()).isEmpty();

    assertThat(fetch(next().at(0, 100))).containsExactly(0);
    append(0);
    assertThat(fetch(next())).containsExactly(0);
  }

  @Test
  void withoutMemoryNothingIsKeptBetweenRequests() {
    connection = connect(1);

    assertThat(fetch(newSession(ALL))).containsExactly(0, 1, 2, 3);
    assertThat(subscribed()).isEmpty();
  }

  @Test
  void aDelayedFetchIsWokenByEveryAppendOfAnotherThread() throws Exception {
    fetch(newSession(ALL));
    var producer =
        CompletableFuture.runAsync(() -> {
          for (int i = 0; i < APPENDS; i++) {
            append(i % ALL.length);
          }
        });
    long[] offsets = new long[ALL.length];
    TestFetch request = next();
    for (long received = 0; received < APPENDS; ) {
      Semaphore signals = new Semaphore(0);
      connection.open(request, now);
      connection.await(signals::release);
      for (var changed = connection.partitions(); !read(request, changed); ) {
        assertThat(signals.tryAcquire(20, TimeUnit.SECONDS)).isTrue();
        changed = connection.pollChanged();
      }
      request = next();
      for (FetchPartition sent : connection.beginResponse(-1)) {
        int index = sent.key().index();
        received += sent.result().highWatermark() - offsets[index];
        offsets[index] = sent.result().highWatermark();
        request.at(index, offsets[index]);
      }
      connection.release();
    }
    producer.get(20, TimeUnit.SECONDS);
    assertThat(offsets).containsOnly(APPENDS / ALL.length);
  }

  private TestFetch next() {
    return new TestFetch(connection.sessionId(), ++epoch);
  }

  /// Serves a request without waiting.
  ///
  /// @return the partitions that it has read
  private List<Integer> fetch(TestFetch request) {
    read.clear();
    included.clear();
    connection.open(request, now);
    assertThat(connection.error()).isEqualTo(Errors.NONE);
    epoch = request.sessionEpoch() == 0 ? 0 : epoch;
    read(request, connection.partitions());
    connection.beginResponse(request.replicaId()).forEach(it -> included.add(it.key().index()));
    connection.release();
    return read;
  }

  /// @return whether it has found records
  private boolean read(TestFetch request, List<FetchPartition> candidates) {
    boolean found = false;
    for (FetchPartition fetched : candidates) {
      Partition partition = partitions.get(fetched.key().index());
      if (!fetched.isCurrent(partition)) {
        ReadRequest from = new ReadRequest();
        from.replicaId = request.replicaId();
        from.isolation = request.isolation();
        from.currentLeaderEpoch = fetched.requested().currentLeaderEpoch;
        from.fetchOffset = fetched.requested().fetchOffset;
        from.maxBytes = 1 << 20;
        fetched.read(partition, from);
        read.add(fetched.key().index());
        found |= fetched.result().bytes() > 0;
      }
    }
    return found;
  }

  private List<Integer> subscribed() {
    return partitions.stream()
        .filter(partition -> partition.watchers().hasConsumers())
        .map(partition -> partition.id().partition())
        .toList();
  }

  private void assign(int index, int partitionEpoch, int... replicas) {
    Assigned.to(partitions.get(index), 1, 0, partitionEpoch, replicas, replicas);
  }

  private void append(int index) {
    ByteBuffer batch = Produced.batch(1, 20);
    assertThat(Produced.by(partitions.get(index), batch).error()).isEqualTo(Errors.NONE);
  }
}
