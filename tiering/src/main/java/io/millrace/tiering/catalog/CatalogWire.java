package io.millrace.tiering.catalog;

import io.millrace.metadata.peer.BrokerConnections;
import io.millrace.metadata.peer.PeerRequest;
import io.millrace.metadata.peer.Peers;
import io.millrace.metadata.peer.ResponseHandler;
import io.millrace.runtime.EventLoop;
import io.millrace.tiering.store.Completion;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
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

  /// From this version on Fetch and Produce name topics by their ids.
  private static final short BY_ID = 13;

  private final EventLoop loop;

  // Apart, since a write must not wait behind a parked fetch.
  private final BrokerConnections reads;
  private final BrokerConnections writes;

  CatalogWire(Peers peers, EventLoop loop, int brokerId, Supplier<MetadataImage> image) {
    this.loop = loop;
    this.reads = new BrokerConnections(peers, loop, "tier-reader-" + brokerId, image);
    this.writes = new BrokerConnections(peers, loop, "tier-writer-" + brokerId, image);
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
    send(
        reads,
        broker,
        request,
        then,
        response ->
            then.onDone(
                ((FetchResponseData) response)
                    .responses().stream().flatMap(one -> one.partitions().stream()).toList()));
  }

  /// Appends a batch, once: whoever gets no answer decides anew.
  ///
  /// @param then gets the batch's offset
  void append(int broker, Uuid topicId, int shard, MemoryRecords batch, Completion<Long> then) {
    ProduceRequestData request =
        new ProduceRequestData().setAcks((short) -1).setTimeoutMs(TIMEOUT_MS);
    request
        .topicData()
        .add(
            new ProduceRequestData.TopicProduceData()
                .setTopicId(topicId)
                .setPartitionData(
                    List.of(
                        new ProduceRequestData.PartitionProduceData()
                            .setIndex(shard)
                            .setRecords(batch))));
    send(
        writes,
        broker,
        request,
        then,
        response -> {
          var answer =
              ((ProduceResponseData) response)
                  .responses()
                  .iterator()
                  .next()
                  .partitionResponses()
                  .getFirst();
          finish(
              new TopicPartition(Catalog.TOPIC, shard),
              answer.errorCode(),
              answer.baseOffset(),
              then);
        });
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
    var wanted =
        new ListOffsetsRequestData.ListOffsetsPartition()
            .setPartitionIndex(partition.partition())
            .setTimestamp(timestamp);
    ListOffsetsRequestData request =
        new ListOffsetsRequestData()
            .setReplicaId(replicaId)
            .setTopics(
                List.of(
                    new ListOffsetsRequestData.ListOffsetsTopic()
                        .setName(partition.topic())
                        .setPartitions(List.of(wanted))));
    send(
        writes,
        broker,
        request,
        then,
        response -> {
          var answer =
              ((ListOffsetsResponseData) response).topics().getFirst().partitions().getFirst();
          finish(partition, answer.errorCode(), answer.offset(), then);
        });
  }

  private static void finish(
      TopicPartition partition, short error, long offset, Completion<Long> then) {
    if (error == Errors.NONE.code()) {
      then.onDone(offset);
    } else {
      then.onFailed(new IOException(partition + " answers " + Errors.forCode(error)));
    }
  }

  private void send(
      BrokerConnections links,
      int broker,
      ApiMessage body,
      Completion<?> then,
      Consumer<ApiMessage> onAnswer) {
    ApiKeys api = ApiKeys.forId(body.apiKey());
    short latest = api.latestVersion(false);
    PeerRequest request = new PeerRequest(api, (short) Math.min(BY_ID, latest), latest, _ -> body);
    ResponseHandler handler =
        ResponseHandler.parsed(
            api,
            onAnswer,
            failure ->
                then.onFailed(new IOException(Catalog.TOPIC + " is unreachable: " + failure)));
    loop.execute(() -> links.send(broker, request, TIMEOUT_MS, handler));
  }

  void close() {
    loop.execute(() -> {
      reads.close();
      writes.close();
    });
  }
}
