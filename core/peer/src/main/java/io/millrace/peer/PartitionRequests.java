package io.millrace.peer;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/// Builds requests to partition leaders, as an ordinary client would send them.
public final class PartitionRequests {

  private PartitionRequests() {}

  /// The same timestamp for each partition.
  public static Map<TopicPartition, Long> at(
      Collection<TopicPartition> partitions, long timestamp) {
    Map<TopicPartition, Long> timestamps = new LinkedHashMap<>();
    partitions.forEach(partition -> timestamps.put(partition, timestamp));
    return timestamps;
  }

  /// [ListedOffset#parse] reads the response.
  public static ListOffsetsRequestData listOffsets(
      Map<TopicPartition, Long> timestamps, IsolationLevel isolation) {
    Map<String, ListOffsetsTopic> topics = new TreeMap<>();
    timestamps.forEach((partition, timestamp) ->
        topics
            .computeIfAbsent(partition.topic(), name -> new ListOffsetsTopic().setName(name))
            .partitions()
            .add(
                new ListOffsetsPartition()
                    .setPartitionIndex(partition.partition())
                    .setTimestamp(timestamp)));
    return new ListOffsetsRequestData()
        .setReplicaId(ListOffsetsRequest.CONSUMER_REPLICA_ID)
        .setIsolationLevel(isolation.id())
        .setTopics(List.copyOf(topics.values()));
  }

  /// @param currentEpoch the leader's epoch, which it checks unless this is -1
  public static OffsetForLeaderEpochRequestData endOfEpoch(
      TopicPartition partition, int epoch, int currentEpoch) {
    var wanted =
        new OffsetForLeaderPartition()
            .setPartition(partition.partition())
            .setLeaderEpoch(epoch)
            .setCurrentLeaderEpoch(currentEpoch);
    var request =
        new OffsetForLeaderEpochRequestData().setReplicaId(ListOffsetsRequest.CONSUMER_REPLICA_ID);
    request
        .topics()
        .add(new OffsetForLeaderTopic().setTopic(partition.topic()).setPartitions(List.of(wanted)));
    return request;
  }

  static ProduceRequestData produce(
      TopicIdPartition partition, MemoryRecords records, int timeoutMs) {
    var data = new PartitionProduceData().setIndex(partition.partition()).setRecords(records);
    var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(timeoutMs);
    request
        .topicData()
        .add(
            new TopicProduceData()
                .setName(partition.topic())
                .setTopicId(partition.topicId())
                .setPartitionData(List.of(data)));
    return request;
  }
}
