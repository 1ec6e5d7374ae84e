package io.millrace.metadata.controller;

import io.millrace.metadata.config.NodeIdentity;
import io.millrace.metadata.image.ImageLoader;
import io.millrace.metadata.raft.RaftHost;
import io.millrace.peer.PeerRequest;
import io.millrace.peer.ResponseHandler;
import io.millrace.runtime.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.metadata.MetadataRecordSerde;
import org.apache.kafka.raft.Batch;
import org.apache.kafka.raft.KafkaRaftClient;
import org.apache.kafka.raft.LeaderAndEpoch;
import org.apache.kafka.raft.RaftUtil;
import org.apache.kafka.raft.internals.MemoryBatchReader;
import org.apache.kafka.raft.internals.RecordsIterator;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.server.common.OffsetAndEpoch;

/// Follows the metadata log in memory while the Raft client waits for its disk. The broker thus
/// keeps its session, serves its other disks, and sends clients to the new leaders.
///
/// It fetches from the quorum leader without a replica id, so it acknowledges nothing, and applies
/// only committed batches. Owned by the control loop.
public final class MetadataBypass {
  private static final int WAIT_MS = 200;
  private static final int TIMEOUT_MS = 1_000;
  private static final long RETRY_NANOS = 20_000_000L;

  private final EventLoop loop;
  private final int nodeId;
  private final String clusterId;
  private final RaftHost raft;
  private final ImageLoader images;
  private final ActiveController channel;
  private final LeaderConnection connection;
  private boolean enabled;
  private boolean fetching;
  private int attempts;
  private int leaderId = -1;
  private int leaderEpoch;
  private OffsetAndEpoch end = new OffsetAndEpoch(0, 0);

  public MetadataBypass(
      EventLoop loop,
      NodeIdentity identity,
      RaftHost raft,
      ImageLoader images,
      ActiveController channel,
      LeaderConnection connection) {
    this.loop = loop;
    this.nodeId = identity.nodeId();
    this.clusterId = identity.clusterId();
    this.raft = raft;
    this.images = images;
    this.channel = channel;
    this.connection = connection;
  }

  public boolean isEnabled() {
    return enabled;
  }

  /// Any thread.
  public void setEnabled(boolean wanted) {
    loop.execute(() -> {
      enabled = wanted;
      if (!fetching) {
        fetch();
      }
    });
  }

  private void fetch() {
    fetching = enabled;
    if (!enabled) {
      connection.onLeader(-1);
      return;
    }
    List<Integer> voters =
        images.image().isEmpty()
            ? List.of()
            : raft.voterIds().stream().filter(id -> id != nodeId).sorted().toList();
    if (voters.isEmpty()) {
      retry();
      return;
    }
    if (images.loadedEnd().offset() > end.offset()) {
      end = images.loadedEnd();
    }
    leaderEpoch = Math.max(leaderEpoch, end.epoch());
    connection.onLeader(
        leaderId >= 0 && leaderId != nodeId
            ? leaderId
            : voters.get(Math.floorMod(attempts++, voters.size())));
    FetchRequestData request =
        RaftUtil.singletonFetchRequest(
                Topic.CLUSTER_METADATA_TOPIC_PARTITION,
                Uuid.METADATA_TOPIC_ID,
                partition ->
                    partition
                        .setCurrentLeaderEpoch(leaderEpoch)
                        .setFetchOffset(end.offset())
                        .setLastFetchedEpoch(end.epoch()))
            .setClusterId(clusterId)
            .setMaxWaitMs(WAIT_MS)
            .setMaxBytes(KafkaRaftClient.MAX_BATCH_SIZE_BYTES);
    connection.send(
        PeerRequest.of(request),
        TIMEOUT_MS,
        ResponseHandler.parsed(
            ApiKeys.FETCH, response -> onResponse((FetchResponseData) response), _ -> retry()));
  }

  private void retry() {
    leaderId = -1;
    loop.schedule(RETRY_NANOS, this::fetch);
  }

  private void onResponse(FetchResponseData response) {
    var partition =
        response.responses().stream()
            .flatMap(topic -> topic.partitions().stream())
            .findFirst()
            .orElse(null);
    if (partition == null || partition.currentLeader().leaderEpoch() < leaderEpoch) {
      retry();
      return;
    }
    leaderId = partition.currentLeader().leaderId();
    leaderEpoch = partition.currentLeader().leaderEpoch();
    if (partition.errorCode() == Errors.NONE.code() && leaderId >= 0 && leaderId != nodeId) {
      var leader = new LeaderAndEpoch(OptionalInt.of(leaderId), leaderEpoch);
      channel.handleLeaderChange(leader);
      images.handleLeaderChange(leader);
      apply(partition);
    }
    loop.schedule(RETRY_NANOS, this::fetch);
  }

  private void apply(FetchResponseData.PartitionData partition) {
    List<Batch<ApiMessageAndVersion>> committed = new ArrayList<>();
    try (var batches =
        new RecordsIterator<>(
            FetchResponse.recordsOrFail(partition),
            new MetadataRecordSerde(),
            BufferSupplier.create(),
            KafkaRaftClient.MAX_BATCH_SIZE_BYTES,
            true,
            new LogContext())) {
      batches.forEachRemaining(batch -> {
        if (batch.baseOffset() == end.offset() && batch.lastOffset() < partition.highWatermark()) {
          committed.add(batch);
          end = new OffsetAndEpoch(batch.lastOffset() + 1, batch.epoch());
        }
      });
    }
    if (!committed.isEmpty()) {
      images.handleCommit(MemoryBatchReader.of(committed, _ -> {}));
    }
  }
}
