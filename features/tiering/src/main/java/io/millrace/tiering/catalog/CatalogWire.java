package io.millrace.tiering.catalog;

import io.millrace.peer.BrokerClient;
import io.millrace.peer.ListedOffset;
import io.millrace.peer.NoResponseException;
import io.millrace.peer.PartitionRequests;
import io.millrace.peer.PeerRequest;
import io.millrace.peer.Peers;
import io.millrace.runtime.EventLoop;
import io.millrace.tiering.store.Completion;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.image.MetadataImage;

/// The requests that read and write `__remote_log_metadata`. They go to the leader as a client's
/// would, also where this broker leads. Any thread; answers come on a connection's loop.
final class CatalogWire {

  static final int TIMEOUT_MS = 5_000;

  /// Another leader's partitions are asked for after this long at the latest.
  private static final int FETCH_WAIT_MS = 500;

  /// A start reads 200 MB for a million segments. An answer of 2 MiB would cause full collections.
  private static final int FETCH_BYTES = 1_750_000;

  /// From this version on, Fetch names topics by their ids.
  private static final short BY_ID = 13;

  // Apart, since a write must not wait behind a parked fetch.
  private final BrokerClient reads;
  private final BrokerClient writes;

  CatalogWire(Peers peers, EventLoop loop, int brokerId, Supplier<MetadataImage> image) {
    this.reads = new BrokerClient(peers, "tier-reader-" + brokerId, image, loop, TIMEOUT_MS);
    this.writes = new BrokerClient(peers, "tier-writer-" + brokerId, image, loop, TIMEOUT_MS);
  }

  void fetch(
      int broker,
      Uuid topicId,
      List<Shard> shards,
      Completion<List<FetchResponseData.PartitionData>> then) {
    FetchRequestData.FetchTopic topic = new FetchRequestData.FetchTopic().setTopicId(topicId);
    for (Shard shard : shards) {
      topic
          .partitions()
          .add(
              new FetchRequestData.FetchPartition()
                  .setPartition(shard.index)
                  .setFetchOffset(shard.position())
                  .setLastFetchedEpoch(shard.lastEpoch())
                  .setPartitionMaxBytes(FETCH_BYTES));
    }
    FetchRequestData request =
        new FetchRequestData()
            .setMaxWaitMs(shards.stream().allMatch(Shard::isLoaded) ? FETCH_WAIT_MS : 0)
            .setMinBytes(1)
            .setMaxBytes(FETCH_BYTES)
            .setSessionEpoch(-1)
            .setTopics(List.of(topic));
    short latest = ApiKeys.FETCH.latestVersion(false);
    report(
        reads
            .send(broker, new PeerRequest(ApiKeys.FETCH, BY_ID, latest, _ -> request))
            .thenApply(response ->
                ((FetchResponseData) response)
                    .responses().stream().flatMap(one -> one.partitions().stream()).toList()),
        then);
  }

  /// Appends a batch, once: whoever gets no answer decides anew.
  ///
  /// @param then gets the batch's offset
  void append(Uuid topicId, int shard, MemoryRecords batch, Completion<Long> then) {
    var partition = new TopicIdPartition(topicId, shard, Catalog.TOPIC);
    report(
        writes
            .produce(partition, batch, TIMEOUT_MS)
            .thenApply(response -> {
              Errors error = Errors.forCode(response.errorCode());
              if (error != Errors.NONE) {
                throw error.exception(partition.topicPartition() + " answers " + error);
              }
              return response.baseOffset();
            }),
        then);
  }

  /// @param then gets the shard's log start
  void startOf(int broker, int shard, Completion<Long> then) {
    listOffset(
        broker,
        ListOffsetsRequest.CONSUMER_REPLICA_ID,
        new TopicPartition(Catalog.TOPIC, shard),
        ListOffsetsRequest.EARLIEST_TIMESTAMP,
        then);
  }

  void listOffset(
      int broker, int replicaId, TopicPartition partition, long timestamp, Completion<Long> then) {
    var request =
        PartitionRequests.listOffsets(
            Map.of(partition, timestamp), IsolationLevel.READ_UNCOMMITTED);
    report(
        writes
            .send(broker, request.setReplicaId(replicaId))
            .thenApply(
                response -> ListedOffset.parse(response).values().iterator().next().orThrow()),
        then);
  }

  private <T> void report(CompletableFuture<T> result, Completion<T> then) {
    writes.onComplete(
        result,
        then::onDone,
        failure ->
            then.onFailed(
                new IOException(
                    failure instanceof NoResponseException it
                        ? Catalog.TOPIC + " is unreachable: " + it.failure()
                        : failure.getMessage())));
  }

  void close() {
    reads.close();
    writes.close();
  }
}
