package io.millrace.simulation.client.rights;

import io.millrace.simulation.client.Requests;
import io.millrace.simulation.client.admin.AdminRequests;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.resource.ResourceType;

/// Something that a client without rights must not get.
///
/// @param judge whether an answer gives nothing away
record StrangerCall(ApiKeys api, ApiMessage request, Predicate<ApiMessage> judge) {

  private static final int TIMEOUT_MS = 500;
  private static final int MOST_BYTES = 10_000;

  boolean isRefused(ApiMessage answer) {
    return judge.test(answer);
  }

  private static <T extends ApiMessage> StrangerCall of(
      ApiKeys api, ApiMessage request, Class<T> type, Predicate<T> judge) {
    return new StrangerCall(api, request, answer -> judge.test(type.cast(answer)));
  }

  /// Whether none of these has succeeded.
  private static <T> boolean none(Iterable<T> parts, Function<T, Short> error) {
    for (T part : parts) {
      if (error.apply(part) == Errors.NONE.code()) {
        return false;
      }
    }
    return true;
  }

  /// @param topic that others use
  static List<StrangerCall> all(String topic, Uuid id) {
    List<StrangerCall> calls = new ArrayList<>();
    calls.addAll(records(topic, id));
    calls.addAll(names(topic));
    calls.addAll(changes(topic, id));
    return calls;
  }

  private static List<StrangerCall> records(String topic, Uuid id) {
    FetchRequestData fetch =
        new FetchRequestData()
            .setMaxWaitMs(TIMEOUT_MS)
            .setMinBytes(1)
            .setMaxBytes(MOST_BYTES)
            .setSessionEpoch(FetchMetadata.FINAL_EPOCH)
            .setTopics(
                List.of(
                    new FetchRequestData.FetchTopic()
                        .setTopicId(id)
                        .setPartitions(
                            List.of(
                                new FetchRequestData.FetchPartition()
                                    .setPartitionMaxBytes(MOST_BYTES)))));
    ProduceRequestData produce =
        Requests.produce(
                id, 0, MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[1])))
            .setAcks((short) 1)
            .setTimeoutMs(TIMEOUT_MS);
    return List.of(
        of(
            ApiKeys.FETCH,
            fetch,
            FetchResponseData.class,
            answer ->
                answer.responses().stream()
                    .flatMap(one -> one.partitions().stream())
                    .allMatch(one ->
                        one.errorCode() != Errors.NONE.code()
                            && one.highWatermark() < 0
                            && (one.records() == null || one.records().sizeInBytes() == 0))),
        of(
            ApiKeys.PRODUCE,
            produce,
            ProduceResponseData.class,
            answer ->
                answer.responses().stream()
                    .allMatch(one -> none(one.partitionResponses(), part -> part.errorCode()))),
        of(
            ApiKeys.LIST_OFFSETS,
            Requests.offset(
                new TopicPartition(topic, 0),
                -1,
                ListOffsetsRequest.LATEST_TIMESTAMP,
                IsolationLevel.READ_UNCOMMITTED),
            ListOffsetsResponseData.class,
            answer ->
                answer.topics().stream()
                    .allMatch(one -> none(one.partitions(), part -> part.errorCode()))),
        of(
            ApiKeys.DELETE_RECORDS,
            AdminRequests.trim(new TopicPartition(topic, 0), 0).setTimeoutMs(TIMEOUT_MS),
            DeleteRecordsResponseData.class,
            answer ->
                answer.topics().stream()
                    .allMatch(one -> none(one.partitions(), part -> part.errorCode()))));
  }

  private static List<StrangerCall> names(String topic) {
    return List.of(
        of(
            ApiKeys.METADATA,
            new MetadataRequestData().setTopics(null).setAllowAutoTopicCreation(false),
            MetadataResponseData.class,
            answer -> answer.topics().isEmpty()),
        of(
            ApiKeys.METADATA,
            Requests.metadata(topic),
            MetadataResponseData.class,
            answer ->
                answer.topics().stream()
                    .allMatch(one ->
                        one.errorCode() == Errors.TOPIC_AUTHORIZATION_FAILED.code()
                            && one.topicId().equals(Uuid.ZERO_UUID)
                            && one.partitions().isEmpty())),
        of(
            ApiKeys.LIST_GROUPS,
            new ListGroupsRequestData(),
            ListGroupsResponseData.class,
            answer -> answer.groups().isEmpty()),
        of(
            ApiKeys.OFFSET_FETCH,
            new OffsetFetchRequestData()
                .setGroups(
                    List.of(
                        new OffsetFetchRequestData.OffsetFetchRequestGroup()
                            .setGroupId("classic")
                            .setTopics(null))),
            OffsetFetchResponseData.class,
            answer -> none(answer.groups(), one -> one.errorCode())),
        of(
            ApiKeys.DESCRIBE_CONFIGS,
            new DescribeConfigsRequestData()
                .setResources(
                    List.of(
                        new DescribeConfigsRequestData.DescribeConfigsResource()
                            .setResourceType(ConfigResource.Type.TOPIC.id())
                            .setResourceName(topic))),
            DescribeConfigsResponseData.class,
            answer -> none(answer.results(), one -> one.errorCode())));
  }

  private static List<StrangerCall> changes(String topic, Uuid id) {

    return List.of(
        of(
            ApiKeys.CREATE_TOPICS,
            AdminRequests.create("taken", 1, 1).setTimeoutMs(TIMEOUT_MS),
            CreateTopicsResponseData.class,
            answer -> none(answer.topics(), one -> one.errorCode())),
        of(
            ApiKeys.DELETE_TOPICS,
            new DeleteTopicsRequestData()
                .setTimeoutMs(TIMEOUT_MS)
                .setTopics(
                    List.of(
                        new DeleteTopicsRequestData.DeleteTopicState()
                            .setName(null)
                            .setTopicId(id))),
            DeleteTopicsResponseData.class,
            answer ->
                answer.responses().stream()
                    .allMatch(one -> one.errorCode() != Errors.NONE.code() && one.name() == null)),
        of(
            ApiKeys.INCREMENTAL_ALTER_CONFIGS,
            AdminRequests.set(topic, "1"),
            IncrementalAlterConfigsResponseData.class,
            answer -> none(answer.responses(), one -> one.errorCode())),
        of(
            ApiKeys.INIT_PRODUCER_ID,
            new InitProducerIdRequestData()
                .setTransactionalId("transfers")
                .setTransactionTimeoutMs(TIMEOUT_MS),
            InitProducerIdResponseData.class,
            answer -> answer.errorCode() != Errors.NONE.code()),
        of(
            ApiKeys.CREATE_ACLS,
            AdminRequests.grant(
                AdminRequests.allow("User:*", AclOperation.ALL, ResourceType.TOPIC, "*")),
            CreateAclsResponseData.class,
            answer -> none(answer.results(), one -> one.errorCode())));
  }
}
