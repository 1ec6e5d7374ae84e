package io.millrace.simulation.client.admin;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.message.AddRaftVoterRequestData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntityData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntryData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.OpData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.requests.CreateAclsRequest;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/// The requests of an administrator, each about one topic.
public final class AdminRequests {

  private static final int TIMEOUT_MS = 2_000;

  private static final byte SET = 0;

  private AdminRequests() {}

  public static CreateTopicsRequestData create(String name, int partitions, int replicas) {
    CreateTopicsRequestData request = new CreateTopicsRequestData().setTimeoutMs(TIMEOUT_MS);
    request
        .topics()
        .add(
            new CreateTopicsRequestData.CreatableTopic()
                .setName(name)
                .setNumPartitions(partitions)
                .setReplicationFactor((short) replicas));
    return request;
  }

  public static CreateTopicsRequestData create(
      String name, int partitions, int replicas, Map<String, String> settings) {
    var request = create(name, partitions, replicas);
    var configs = request.topics().find(name).configs();
    settings.forEach(
        (key, value) -> configs.add(new CreatableTopicConfig().setName(key).setValue(value)));
    return request;
  }

  public static AlterReplicaLogDirsRequestData move(TopicPartition partition, String path) {
    var topic =
        new AlterReplicaLogDirsRequestData.AlterReplicaLogDirTopic().setName(partition.topic());
    var directory = new AlterReplicaLogDirsRequestData.AlterReplicaLogDir().setPath(path);
    directory.topics().add(topic.setPartitions(List.of(partition.partition())));
    var request = new AlterReplicaLogDirsRequestData();
    request.dirs().add(directory);
    return request;
  }

  public static AddRaftVoterRequestData addVoter(int id, Uuid directory, String host, int port) {
    var request = new AddRaftVoterRequestData().setClusterId(null).setTimeoutMs(TIMEOUT_MS);
    var listener = new AddRaftVoterRequestData.Listener().setName("CONTROLLER");
    request.listeners().add(listener.setHost(host).setPort(port));
    return request.setVoterId(id).setVoterDirectoryId(directory);
  }

  public static AclBinding allow(
      String principal, AclOperation operation, ResourceType type, String name) {
    return new AclBinding(
        new ResourcePattern(type, name, PatternType.LITERAL),
        new AccessControlEntry(principal, "*", operation, AclPermissionType.ALLOW));
  }

  public static CreateAclsRequestData grant(AclBinding... acls) {
    return new CreateAclsRequestData()
        .setCreations(Stream.of(acls).map(CreateAclsRequest::aclCreation).toList());
  }

  public static DeleteTopicsRequestData delete(String name) {
    return new DeleteTopicsRequestData()
        .setTimeoutMs(TIMEOUT_MS)
        .setTopics(List.of(new DeleteTopicsRequestData.DeleteTopicState().setName(name)));
  }

  public static CreatePartitionsRequestData grow(String name, int partitions) {
    CreatePartitionsRequestData request =
        new CreatePartitionsRequestData().setTimeoutMs(TIMEOUT_MS);
    request
        .topics()
        .add(
            new CreatePartitionsRequestData.CreatePartitionsTopic()
                .setName(name)
                .setCount(partitions)
                .setAssignments(null));
    return request;
  }

  public static IncrementalAlterConfigsRequestData set(String name, String value) {
    return set(name, Map.of(TopicConfig.RETENTION_MS_CONFIG, value));
  }

  static IncrementalAlterConfigsRequestData set(String name, Map<String, String> settings) {
    return set(new ConfigResource(ConfigResource.Type.TOPIC, name), settings);
  }

  public static IncrementalAlterConfigsRequestData set(
      ConfigResource target, Map<String, String> settings) {
    IncrementalAlterConfigsRequestData.AlterConfigsResource resource =
        new IncrementalAlterConfigsRequestData.AlterConfigsResource()
            .setResourceType(target.type().id())
            .setResourceName(target.name());
    new TreeMap<>(settings)
        .forEach((key, value) ->
            resource
                .configs()
                .add(
                    new IncrementalAlterConfigsRequestData.AlterableConfig()
                        .setName(key)
                        .setConfigOperation(SET)
                        .setValue(value)));
    IncrementalAlterConfigsRequestData request = new IncrementalAlterConfigsRequestData();
    request.resources().add(resource);
    return request;
  }

  public static ElectLeadersRequestData elect(String name, int partition) {
    return elect(ElectionType.PREFERRED, name, partition);
  }

  public static ElectLeadersRequestData elect(ElectionType type, String name, int partition) {
    ElectLeadersRequestData request =
        new ElectLeadersRequestData().setElectionType(type.value).setTimeoutMs(TIMEOUT_MS);
    request
        .topicPartitions()
        .add(
            new ElectLeadersRequestData.TopicPartitions()
                .setTopic(name)
                .setPartitions(List.of(partition)));
    return request;
  }

  public static AlterPartitionReassignmentsRequestData reassign(
      String name, int partition, List<Integer> replicas) {
    return new AlterPartitionReassignmentsRequestData()
        .setTimeoutMs(TIMEOUT_MS)
        .setTopics(
            List.of(
                new AlterPartitionReassignmentsRequestData.ReassignableTopic()
                    .setName(name)
                    .setPartitions(
                        List.of(
                            new AlterPartitionReassignmentsRequestData.ReassignablePartition()
                                .setPartitionIndex(partition)
                                .setReplicas(replicas)))));
  }

  public static AlterClientQuotasRequestData setQuota(
      String entityType, @Nullable String name, double rate, String... keys) {
    var entry =
        new EntryData()
            .setEntity(List.of(new EntityData().setEntityType(entityType).setEntityName(name)))
            .setOps(Stream.of(keys).map(key -> new OpData().setKey(key).setValue(rate)).toList());
    return new AlterClientQuotasRequestData().setEntries(List.of(entry));
  }

  public static DeleteRecordsRequestData trim(TopicPartition partition, long offset) {
    var below =
        new DeleteRecordsRequestData.DeleteRecordsPartition()
            .setPartitionIndex(partition.partition())
            .setOffset(offset);
    var topic =
        new DeleteRecordsRequestData.DeleteRecordsTopic()
            .setName(partition.topic())
            .setPartitions(List.of(below));
    return new DeleteRecordsRequestData().setTimeoutMs(TIMEOUT_MS).setTopics(List.of(topic));
  }
}
