package io.millrace.coordination.share;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.metadata.link.LinkedTopic;
import io.millrace.peer.BrokerClient;
import io.millrace.peer.ListedOffset;
import io.millrace.peer.NoResponseException;
import io.millrace.replication.Partitions;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.partition.PartitionQuery;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.server.util.PartitionMetadataClient;

/// Looks up high watermarks, from which the group coordinator computes a share group's lag. Any
/// thread.
public record LatestOffsets(Partitions local, BrokerClient brokers, Supplier<MetadataImage> image)
    implements PartitionMetadataClient {
  public static final int TIMEOUT_MS = 5_000;

  @Override
  public Map<TopicPartition, CompletableFuture<OffsetResponse>> listLatestOffsets(
      Set<TopicPartition> partitions) {
    Map<TopicPartition, CompletableFuture<OffsetResponse>> results = new LinkedHashMap<>();
    List<TopicPartition> remote = new ArrayList<>();
    for (TopicPartition id : partitions) {
      if (local.table().partition(id) instanceof Partition partition && partition.isLeader()) {
        results.put(id, completedFuture(response(partition.query(-1, (_, _) -> {}))));
      } else {
        remote.add(id);
      }
    }
    var listed =
        brokers.listOffsets(
            remote, ListOffsetsRequest.LATEST_TIMESTAMP, IsolationLevel.READ_UNCOMMITTED);
    remote.forEach(id ->
        results.put(id, listed.thenApply(all -> response(Objects.requireNonNull(all.get(id))))));
    return results;
  }

  /// As ListOffsets: a new leader does not know the committed end yet (KIP-207).
  private static OffsetResponse response(PartitionQuery query) {
    boolean known = query.highWatermark() >= query.leaderEpochStart();
    return new OffsetResponse(
        query.highWatermark(), known ? query.error() : Errors.OFFSET_NOT_AVAILABLE);
  }

  private static OffsetResponse response(ListedOffset listed) {
    return new OffsetResponse(
        listed.offset(),
        switch (listed.failure()) {
          case null -> Errors.NONE;
          case NoResponseException _ -> Errors.LEADER_NOT_AVAILABLE;
          case RuntimeException failure -> Errors.forException(failure);
        });
  }

  /// The end of an earlier leader epoch in the leader's log. -1 for the current epoch, for a
  /// mirror, and without a leader, in which case the lag is unknown anyway.
  CompletableFuture<Long> endOfEpoch(Uuid topicId, int index, int epoch) {
    MetadataImage current = image.get();
    PartitionRegistration state = current.topics().getPartition(topicId, index);
    if (epoch < 0 || state == null || state.leaderEpoch <= epoch) {
      return completedFuture(-1L);
    }
    String topic = current.topics().getTopic(topicId).name();
    if (LinkedTopic.of(current, topic) instanceof LinkedTopic linked && linked.isMirror()) {
      return completedFuture(-1L);
    }
    if (local.table().partition(new TopicPartition(topic, index)) instanceof Partition partition
        && partition.isLeader()) {
      AtomicLong found = new AtomicLong(-1);
      partition.query(
          state.leaderEpoch, (_, _) -> found.set(partition.endOfEpoch(epoch).endOffset()));
      return completedFuture(found.get());
    }
    return brokers
        .endOfEpoch(new TopicPartition(topic, index), epoch)
        .handle((end, failure) -> failure == null ? end.endOffset() : -1L);
  }

  @Override
  public void close() {
    brokers.close();
  }
}
