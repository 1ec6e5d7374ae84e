package io.millrace.simulation.client;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.MetadataRequest;
import org.jspecify.annotations.Nullable;

/// Parts of requests that several clients make alike.
public final class Requests {

  public static final Comparator<TopicPartition> BY_NAME =
      Comparator.comparing(TopicPartition::topic).thenComparingInt(TopicPartition::partition);

  private Requests() {}

  public static MetadataRequestData metadata(String topic) {
    return metadata(List.of(topic));
  }

  public static MetadataRequestData metadata(Collection<String> topics) {
    return new MetadataRequestData()
        .setTopics(MetadataRequest.convertToMetadataRequestTopic(topics))
        .setAllowAutoTopicCreation(false);
  }

  /// Writes one batch to one partition.
  public static ProduceRequestData produce(
      ClusterClient cluster, TopicPartition partition, MemoryRecords records) {
    return produce(
        partition.topic(), cluster.topicId(partition.topic()), partition.partition(), records);
  }

  public static ProduceRequestData produce(Uuid topicId, int partition, MemoryRecords records) {
    return produce("", topicId, partition, records);
  }

  private static ProduceRequestData produce(
      String name, Uuid id, int index, MemoryRecords records) {
    var partition =
        new ProduceRequestData.PartitionProduceData().setIndex(index).setRecords(records);
    var topic = new ProduceRequestData.TopicProduceData().setName(name).setTopicId(id);
    var request = new ProduceRequestData();
    request.topicData().add(topic.setPartitionData(List.of(partition)));
    return request;
  }

  /// Asks a leader of this epoch for an offset of a partition.
  ///
  /// @param timestamp one of those that mean the beginning or the end, as `ListOffsetsRequest` has
  ///   them
  public static ListOffsetsRequestData offset(
      TopicPartition partition, int leaderEpoch, long timestamp, IsolationLevel isolation) {
    return new ListOffsetsRequestData()
        .setReplicaId(ListOffsetsRequest.CONSUMER_REPLICA_ID)
        .setIsolationLevel(isolation.id())
        .setTopics(
            List.of(
                new ListOffsetsRequestData.ListOffsetsTopic()
                    .setName(partition.topic())
                    .setPartitions(
                        List.of(
                            new ListOffsetsRequestData.ListOffsetsPartition()
                                .setPartitionIndex(partition.partition())
                                .setCurrentLeaderEpoch(leaderEpoch)
                                .setTimestamp(timestamp)))));
  }

  /// Fetches one partition without a session, in the leader epoch that the client knows.
  public static FetchRequestData fetch(
      ClusterClient cluster,
      TopicPartition partition,
      long offset,
      int maxBytes,
      int maxWaitMs,
      IsolationLevel isolation) {
    FetchRequest.PartitionData what =
        new FetchRequest.PartitionData(
            cluster.topicId(partition.topic()),
            offset,
            FetchRequest.INVALID_LOG_START_OFFSET,
            maxBytes,
            epoch(cluster.leaderEpoch(partition)));
    short version = ApiKeys.FETCH.latestVersion();
    return FetchRequest.Builder.forConsumer(version, maxWaitMs, 1, Map.of(partition, what))
        .isolationLevel(isolation)
        .build(version)
        .data();
  }

  /// Commits an offset without being a member of the group.
  public static OffsetCommitRequestData commit(
      ClusterClient cluster, String group, TopicPartition partition, long offset) {
    return commit(group, cluster.topicId(partition.topic()), partition.partition(), offset);
  }

  public static OffsetCommitRequestData commit(
      String group, Uuid topicId, int partition, long offset) {
    var committed =
        new OffsetCommitRequestPartition().setPartitionIndex(partition).setCommittedOffset(offset);
    var topic =
        new OffsetCommitRequestTopic().setTopicId(topicId).setPartitions(List.of(committed));
    return new OffsetCommitRequestData().setGroupId(group).setTopics(List.of(topic));
  }

  /// The batches before the first corrupt one.
  public static List<RecordBatch> validBatches(@Nullable BaseRecords records) {
    List<RecordBatch> valid = new ArrayList<>();
    try {
      for (RecordBatch batch :
          (records instanceof MemoryRecords memory ? memory : MemoryRecords.EMPTY).batches()) {
        batch.ensureValid();
        valid.add(batch);
      }
    } catch (KafkaException _) {
      // A bit has flipped on the broker's disk.
    }
    return valid;
  }

  public static Optional<Integer> epoch(int leaderEpoch) {
    return leaderEpoch < 0 ? Optional.empty() : Optional.of(leaderEpoch);
  }

  public static <T> T present(@Nullable T value) {
    if (value == null) {
      throw new IllegalStateException("a value that must be there is missing");
    }
    return value;
  }

  /// One of the errors in a response, or `NONE`. A broken connection is `NETWORK_EXCEPTION`.
  public static Errors error(@Nullable ApiMessage response) {
    if (response == null) {
      return Errors.NETWORK_EXCEPTION;
    }
    ApiKeys api = ApiKeys.forId(response.apiKey());
    short version = api.latestVersion(false);
    return AbstractResponse.parseResponse(
            api, MessageUtil.toByteBufferAccessor(response, version), version)
        .errorCounts()
        .keySet()
        .stream()
        .filter(error -> error != Errors.NONE)
        .sorted()
        .findFirst()
        .orElse(Errors.NONE);
  }
}
