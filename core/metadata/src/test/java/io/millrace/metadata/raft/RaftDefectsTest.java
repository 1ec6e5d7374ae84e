package io.millrace.metadata.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.metadata.KafkaDefect;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.memory.SimpleMemoryPool;
import org.apache.kafka.common.message.VoteRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.metadata.MetadataRecordSerde;
import org.apache.kafka.raft.Endpoints;
import org.apache.kafka.raft.KafkaRaftClient;
import org.apache.kafka.raft.RaftClients;
import org.apache.kafka.raft.RaftUtil;
import org.apache.kafka.raft.VoterSet;
import org.apache.kafka.raft.internals.BatchAccumulator;
import org.apache.kafka.server.common.Feature;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Defects of Kafka's Raft client. An exception from a poll stops a node.
final class RaftDefectsTest {

  private static final int VOTER = 1;
  private static final int OBSERVER = 9;

  @TempDir Path directory;

  @Test
  @KafkaDefect
  void aSmallBatchTakesTheLargestBuffer() {
    var pool = new SimpleMemoryPool(64 << 20, 64 << 20, false, null);
    try (var batches =
        new BatchAccumulator<>(
            1,
            0,
            0,
            KafkaRaftClient.MAX_BATCH_SIZE_BYTES,
            1,
            pool,
            Time.SYSTEM,
            Compression.NONE,
            new MetadataRecordSerde())) {
      batches.append(1, List.of(RaftStage.record("orders")), false);

      assertThat(pool.size() - pool.availableMemory()).isEqualTo(8 << 20);
    }
  }

  @Test
  @KafkaDefect
  void fetchesWithoutBackoffWhileThereIsNoLeader() throws IOException {
    var raft = new PlainRaftClient(OBSERVER, directory);

    for (int i = 0; i < 100; i++) {
      raft.respondToFetch(-1, 0, it -> it.setErrorCode(Errors.NOT_LEADER_OR_FOLLOWER.code()));
    }

    assertThat(raft.requestCount()).as("requests within one millisecond").isEqualTo(101);
  }

  @Test
  @KafkaDefect
  void anObserverWithoutAControllerNeverWaits() throws IOException {
    var raft = new PlainRaftClient(OBSERVER, directory);
    raft.respondToFetch(2, 1, _ -> {});
    assertThat(raft.poll()).isPositive();

    raft.advance(10_000);

    assertThat(LongStream.generate(raft::poll).limit(100)).containsOnly(0L);
  }

  @Test
  @KafkaDefect
  void failsOnAResponseOfALeaderWithoutAStoredAddress() throws IOException {
    var raft = new PlainRaftClient(OBSERVER, directory);
    raft.respondToFetch(4, 1, _ -> {});
    raft.restart();

    assertThatThrownBy(() -> raft.respondToFetch(4, 1, _ -> {}))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("Expected to be Follower");
  }

  @Test
  @KafkaDefect
  void failsOnAnErrorResponse() throws IOException {
    var raft = new PlainRaftClient(OBSERVER, directory);
    assertThatThrownBy(
            () -> raft.respondToFetch(-1, 0, it -> it.setErrorCode(Errors.INVALID_REQUEST.code())))
        .hasMessageContaining("unexpected invalid request");

    raft.restart();
    var denied = RaftUtil.errorResponse(ApiKeys.FETCH, Errors.CLUSTER_AUTHORIZATION_FAILED);
    assertThatThrownBy(() -> raft.respond(denied))
        .isInstanceOf(ClusterAuthorizationException.class);
  }

  @Test
  @KafkaDefect
  void acceptsOrFailsOnInvalidLeadersAndEpochs() throws IOException {
    var raft = new PlainRaftClient(VOTER, directory);
    raft.beginEpoch(2, 1);
    assertThatThrownBy(() -> raft.beginEpoch(3, 1)).hasMessageContaining("inconsistent");

    raft.restart();
    assertThatThrownBy(() -> raft.beginEpoch(VOTER, 2)).hasMessageContaining("inconsistent");

    raft.restart();
    raft.beginEpoch(2, Integer.MAX_VALUE);
    assertThat(RaftClients.epoch(raft.client())).isEqualTo(Integer.MAX_VALUE);
  }

  @Test
  @KafkaDefect
  void missesAVoterChangeAfterATruncation() throws IOException {
    var raft = new PlainRaftClient(VOTER, directory);
    raft.beginEpoch(2, 1);
    raft.respondToFetch(2, 1, it -> it.setRecords(voters(0, 1, List.of(1, 2, 3))));
    raft.respondToFetch(2, 1, it -> it.setRecords(voters(1, 1, List.of(1, 2, 3, 4))));

    raft.beginEpoch(3, 2);
    raft.respondToFetch(3, 2, it -> it.divergingEpoch().setEpoch(1).setEndOffset(1));
    raft.respondToFetch(3, 2, it -> it.setRecords(voters(1, 2, List.of(1, 2, 3, 5))));

    assertThat(RaftClients.voterIds(raft.client())).containsOnly(1, 2, 3);
    raft.restart();
    assertThat(RaftClients.voterIds(raft.client())).as("in the log").containsOnly(1, 2, 3, 5);
  }

  @Test
  @KafkaDefect
  void repeatsALostElectionAfterARestart() throws IOException {
    var raft = new PlainRaftClient(VOTER, directory);
    raft.advance(10_000);
    raft.poll();
    raft.respond(
        RaftUtil.singletonVoteResponse(
            PlainRaftClient.LISTENER,
            ApiKeys.VOTE.latestVersion(),
            Errors.NONE,
            MetadataLog.PARTITION,
            Errors.NONE,
            0,
            -1,
            true,
            Endpoints.empty()));
    raft.beginEpoch(2, 1);
    assertThat(RaftClients.isFollower(raft.client())).isTrue();

    raft.restart();

    assertThat(raft.lastRequest())
        .isInstanceOfSatisfying(
            VoteRequestData.class,
            request -> {
              var vote = request.topics().getFirst().partitions().getFirst();
              assertThat(vote.replicaEpoch()).isEqualTo(1);
              assertThat(vote.preVote()).isFalse();
            });
  }

  private static MemoryRecords voters(long offset, int epoch, List<Integer> ids) {
    Map<Integer, VoterSet.VoterNode> voters = new TreeMap<>();
    for (int id : ids) {
      voters.put(
          id,
          VoterSet.VoterNode.of(
              PlainRaftClient.key(id),
              PlainRaftClient.endpoints(id),
              Feature.KRAFT_VERSION.supportedVersionRange()));
    }
    return MemoryRecords.withVotersRecord(
        offset,
        0,
        epoch,
        ByteBuffer.allocate(1_024),
        VoterSet.fromMap(voters).toVotersRecord((short) 0));
  }
}
