package io.millrace.simulation.client;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.IsolationLevel;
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
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.jspecify.annotations.Nullable;

/// Parts of requests that several clients make alike.
public final class Requests {

  public static final Comparator<TopicPartition> BY_NAME =
      Comparator.comparing(TopicPartition::topic).thenComparingInt(TopicPartition::partition);

  private Requests() {}

  public static MetadataRequestData metadata(String topic) {
    return new MetadataRequestData()
        .setTopics(List.of(new MetadataRequestData.MetadataRequestTopic().setName(topic)))
        .setAllowAutoTopicCreation(false);
  }

  /// Writes one batch to one partition.
  public static ProduceRequestData produce(
      ClusterClient cluster, TopicPartition partition, MemoryRecords records) {
    return produce(cluster.topicId(partition.topic()), partition.partition(), records);
  }

  public static ProduceRequestData produce(Uuid topicId, int partition, MemoryRecords records) {
    ProduceRequestData.TopicProduceDataCollection topics =
        new ProduceRequestData.TopicProduceDataCollection();
    topics.add(
        new ProduceRequestData.TopicProduceData()
            .setTopicId(topicId)
            .setPartitionData(
                List.of(
                    new ProduceRequestData.PartitionProduceData()
                        .setIndex(partition)
                        .setRecords(records))));
    return new ProduceRequestData().setTopicData(topics);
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

  public static Optional<Integer> epoch(int leaderEpoch) {
    return leaderEpoch < 0 ? Optional.empty() : Optional.of(leaderEpoch);
  }

  public static <T> T present(@Nullable T value) {
    if (value == null) {
      throw new IllegalStateException("a value that must be there is missing");
    }
    return value;
  }
}
