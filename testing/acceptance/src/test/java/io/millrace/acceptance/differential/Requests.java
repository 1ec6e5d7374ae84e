package io.millrace.acceptance.differential;

import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableReplicaAssignment;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.jspecify.annotations.Nullable;

/// The requests that several steps send.
final class Requests {
  static final int TIMEOUT_MS = 30_000;

  private Requests() {}

  static MetadataRequestData metadata(String topic) {
    return new MetadataRequestData()
        .setAllowAutoTopicCreation(false)
        .setTopics(List.of(new MetadataRequestTopic().setName(topic)));
  }

  static CreateTopicsRequestData createTopic(
      String name, List<List<Integer>> replicas, Map<String, String> settings) {
    var topic = new CreatableTopic().setName(name).setNumPartitions(-1);
    topic.setReplicationFactor((short) -1);
    for (int i = 0; i < replicas.size(); i++) {
      topic
          .assignments()
          .add(new CreatableReplicaAssignment().setPartitionIndex(i).setBrokerIds(replicas.get(i)));
    }
    settings.forEach((key, value) ->
        topic.configs().add(new CreatableTopicConfig().setName(key).setValue(value)));
    var request = new CreateTopicsRequestData().setTimeoutMs(TIMEOUT_MS);
    request.topics().add(topic);
    return request;
  }

  static AlterableConfig change(OpType operation, String key, @Nullable String value) {
    return new AlterableConfig().setConfigOperation(operation.id()).setName(key).setValue(value);
  }

  static IncrementalAlterConfigsRequestData alterConfigs(String topic, AlterableConfig... changes) {
    var resource =
        new AlterConfigsResource()
            .setResourceType(ConfigResource.Type.TOPIC.id())
            .setResourceName(topic);
    resource.configs().addAll(List.of(changes));
    var request = new IncrementalAlterConfigsRequestData();
    request.resources().add(resource);
    return request;
  }

  /// @param keys null for all
  static DescribeConfigsRequestData describeConfigs(String topic, @Nullable List<String> keys) {
    return new DescribeConfigsRequestData()
        .setResources(
            List.of(
                new DescribeConfigsResource()
                    .setResourceType(ConfigResource.Type.TOPIC.id())
                    .setResourceName(topic)
                    .setConfigurationKeys(keys)));
  }

  static ListOffsetsRequestData listOffsets(
      Partition partition, long timestamp, IsolationLevel isolation, int leaderEpoch) {
    var lookup =
        new ListOffsetsPartition()
            .setPartitionIndex(partition.index)
            .setTimestamp(timestamp)
            .setCurrentLeaderEpoch(leaderEpoch);
    return new ListOffsetsRequestData()
        .setReplicaId(ListOffsetsRequest.CONSUMER_REPLICA_ID)
        .setIsolationLevel(isolation.id())
        .setTopics(
            List.of(
                new ListOffsetsTopic().setName(partition.topic).setPartitions(List.of(lookup))));
  }
}
