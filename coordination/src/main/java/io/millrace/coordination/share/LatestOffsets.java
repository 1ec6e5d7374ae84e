package io.millrace.coordination.share;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.metadata.link.LinkedTopic;
import io.millrace.metadata.peer.BrokerConnections;
import io.millrace.metadata.peer.PeerRequest;
import io.millrace.metadata.peer.ResponseHandler;
import io.millrace.replication.Partitions;
import io.millrace.replication.partition.Partition;
import io.millrace.runtime.EventLoop;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.server.util.PartitionMetadataClient;

/// Looks up high watermarks, from which the group coordinator computes a share group's lag. Any
/// thread.
///
/// @param brokers confined to `loop`
public record LatestOffsets(
    EventLoop loop, Partitions local, BrokerConnections brokers, Supplier<MetadataImage> image)
    implements PartitionMetadataClient {
  private static final int TIMEOUT_MS = 5_000;

  @Override
  public Map<TopicPartition, CompletableFuture<OffsetResponse>> listLatestOffsets(
      Set<TopicPartition> partitions) {
    Map<TopicPartition, CompletableFuture<OffsetResponse>> results = new LinkedHashMap<>();
    Map<Integer, Map<TopicPartition, CompletableFuture<OffsetResponse>>> byLeader = new TreeMap<>();
    for (TopicPartition id : partitions) {
      CompletableFuture<OffsetResponse> result = new CompletableFuture<>();
      results.put(id, result);
      Partition partition = local.table().partition(id);
      if (partition != null && partition.isLeader()) {
        result.complete(new OffsetResponse(partition.highWatermark(), Errors.NONE));
      } else {
        byLeader
            .computeIfAbsent(ShareStateClient.leaderOf(id, image.get()), _ -> new LinkedHashMap<>())
            .put(id, result);
      }
    }
    loop.execute(() -> byLeader.forEach(this::request));
    return results;
  }

  private void request(int leader, Map<TopicPartition, CompletableFuture<OffsetResponse>> results) {
    var request = new ListOffsetsRequestData().setReplicaId(ListOffsetsRequest.CONSUMER_REPLICA_ID);
    for (TopicPartition id : results.keySet()) {
      var partition =
          new ListOffsetsPartition()
              .setPartitionIndex(id.partition())
              .setTimestamp(ListOffsetsRequest.LATEST_TIMESTAMP);
      request
          .topics()
          .add(new ListOffsetsTopic().setName(id.topic()).setPartitions(List.of(partition)));
    }
    Runnable failRemaining =
        () ->
            results
                .values()
                .forEach(it -> it.complete(new OffsetResponse(-1, Errors.LEADER_NOT_AVAILABLE)));
    Consumer<ApiMessage> onResponse =
        response -> {
          for (var topic : ((ListOffsetsResponseData) response).topics()) {
            for (var partition : topic.partitions()) {
              var result =
                  results.remove(new TopicPartition(topic.name(), partition.partitionIndex()));
              if (result != null) {
                result.complete(
                    new OffsetResponse(partition.offset(), Errors.forCode(partition.errorCode())));
              }
            }
          }
          failRemaining.run();
        };
    brokers.send(
        leader,
        PeerRequest.of(request),
        TIMEOUT_MS,
        ResponseHandler.parsed(ApiKeys.LIST_OFFSETS, onResponse, _ -> failRemaining.run()));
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
    return requestEndOfEpoch(state.leader, topic, index, epoch);
  }

  private CompletableFuture<Long> requestEndOfEpoch(
      int leader, String topic, int index, int epoch) {
    var request =
        new OffsetForLeaderEpochRequestData().setReplicaId(ListOffsetsRequest.CONSUMER_REPLICA_ID);
    request
        .topics()
        .add(
            new OffsetForLeaderTopic()
                .setTopic(topic)
                .setPartitions(
                    List.of(
                        new OffsetForLeaderPartition().setPartition(index).setLeaderEpoch(epoch))));
    CompletableFuture<Long> end = new CompletableFuture<>();

    Consumer<ApiMessage> onResponse =
        response ->
            end.complete(
                ((OffsetForLeaderEpochResponseData) response)
                    .topics().stream()
                        .flatMap(it -> it.partitions().stream())
                        .mapToLong(it -> it.endOffset())
                        .findFirst()
                        .orElse(-1));
    loop.execute(() ->
        brokers.send(
            leader,
            PeerRequest.of(request),
            TIMEOUT_MS,
            ResponseHandler.parsed(
                ApiKeys.OFFSET_FOR_LEADER_EPOCH, onResponse, _ -> end.complete(-1L))));
    return end;
  }

  @Override
  public void close() {
    loop.execute(brokers::close);
  }
}
