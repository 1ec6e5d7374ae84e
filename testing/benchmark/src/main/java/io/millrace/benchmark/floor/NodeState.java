package io.millrace.benchmark.floor;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsResponseData.DeletableTopicResult;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/// The topics of a node, and the response to every request except Produce and Fetch.
final class NodeState {
  private static final Set<ApiKeys> APIS =
      EnumSet.of(
          ApiKeys.API_VERSIONS,
          ApiKeys.METADATA,
          ApiKeys.CREATE_TOPICS,
          ApiKeys.DELETE_TOPICS,
          ApiKeys.INIT_PRODUCER_ID,
          ApiKeys.LIST_OFFSETS,
          ApiKeys.PRODUCE,
          ApiKeys.FETCH);

  private static final Map<ApiKeys, Short> ONLY_VERSIONS =
      Map.of(ApiKeys.PRODUCE, (short) 13, ApiKeys.FETCH, (short) 18);

  private final Path directory;
  private final Flusher flusher;
  private final List<Integer> ports;
  private final Map<String, MetadataResponseData.MetadataResponseTopic> topics = new HashMap<>();
  private final Map<Uuid, List<Replica>> replicas = new HashMap<>();

  /// @param ports of all nodes' client listeners, in the order of their ids
  NodeState(Path directory, List<Integer> ports, Flusher flusher) {
    this.flusher = flusher;
    this.directory = directory;
    this.ports = ports;
  }

  Replica replica(Uuid topic, int partition) {
    return Objects.requireNonNull(replicas.get(topic), "no such topic").get(partition);
  }

  ApiMessage apply(ApiMessage request) throws IOException {
    return switch (request) {
      case ApiVersionsRequestData _ -> versions();
      case MetadataRequestData _ -> metadata();
      case InitProducerIdRequestData _ -> new InitProducerIdResponseData().setProducerId(0);
      case CreateTopicsRequestData create -> create(create.topics().iterator().next());
      case DeleteTopicsRequestData delete -> delete(delete.topics().getFirst());
      case ListOffsetsRequestData list -> offsets(list.topics().getFirst());
      default -> throw new IOException("unsupported request: " + ApiKeys.forId(request.apiKey()));
    };
  }

  private static ApiMessage versions() {
    var response = new ApiVersionsResponseData();
    for (ApiKeys api : APIS) {
      short max = ONLY_VERSIONS.getOrDefault(api, api.latestVersion(false));
      response
          .apiKeys()
          .add(
              new ApiVersionsResponseData.ApiVersion()
                  .setApiKey(api.id)
                  .setMinVersion(ONLY_VERSIONS.getOrDefault(api, api.oldestVersion()))
                  .setMaxVersion(max));
    }
    return response;
  }

  private ApiMessage metadata() {
    var response = new MetadataResponseData().setClusterId("floor").setControllerId(1);
    for (int i = 0; i < ports.size(); i++) {
      response
          .brokers()
          .add(
              new MetadataResponseBroker()
                  .setNodeId(i + 1)
                  .setHost("127.0.0.1")
                  .setPort(ports.get(i)));
    }
    topics.values().forEach(topic -> response.topics().add(topic.duplicate()));
    return response;
  }

  /// Repeating the request changes nothing.
  private ApiMessage create(CreatableTopic wanted) throws IOException {
    Uuid id = id(wanted.name());
    if (!topics.containsKey(wanted.name())) {
      var topic =
          new MetadataResponseData.MetadataResponseTopic().setName(wanted.name()).setTopicId(id);
      List<Replica> created = new ArrayList<>();
      int partitions = Math.max(wanted.numPartitions(), wanted.assignments().size());
      for (int index = 0; index < partitions; index++) {
        List<Integer> nodes =
            wanted.assignments().isEmpty()
                ? IntStream.range(index, index + ports.size())
                    .mapToObj(i -> i % ports.size() + 1)
                    .toList()
                : wanted.assignments().find(index).brokerIds();
        topic
            .partitions()
            .add(
                new MetadataResponseData.MetadataResponsePartition()
                    .setPartitionIndex(index)
                    .setLeaderId(nodes.getFirst())
                    .setReplicaNodes(nodes)
                    .setIsrNodes(nodes));
        Path file = Files.createTempFile(directory, null, null);
        created.add(new Replica(id, index, file));
        flusher.add(created.getLast(), file);
      }
      topics.put(wanted.name(), topic);
      replicas.put(id, created);
    }
    var response = new CreateTopicsResponseData();
    response.topics().add(new CreatableTopicResult().setName(wanted.name()).setTopicId(id));
    return response;
  }

  private ApiMessage delete(DeleteTopicsRequestData.DeleteTopicState topic) throws IOException {
    Uuid id = topic.name() == null ? topic.topicId() : id(topic.name());
    flusher.delete(replicas.getOrDefault(id, List.of()));
    replicas.remove(id);
    topics.values().removeIf(it -> it.topicId().equals(id));
    var response = new DeleteTopicsResponseData();
    response.responses().add(new DeletableTopicResult().setName(topic.name()).setTopicId(id));
    return response;
  }

  private ApiMessage offsets(ListOffsetsRequestData.ListOffsetsTopic topic) {
    var result = new ListOffsetsTopicResponse().setName(topic.name());
    for (var wanted : topic.partitions()) {
      int index = wanted.partitionIndex();
      boolean latest = wanted.timestamp() == ListOffsetsRequest.LATEST_TIMESTAMP;
      result
          .partitions()
          .add(
              new ListOffsetsResponseData.ListOffsetsPartitionResponse()
                  .setPartitionIndex(index)
                  .setOffset(latest ? replica(id(topic.name()), index).highWatermark() : 0));
    }
    return new ListOffsetsResponseData().setTopics(List.of(result));
  }

  /// The same on every node.
  private static Uuid id(String topic) {
    UUID hash = UUID.nameUUIDFromBytes(topic.getBytes(StandardCharsets.UTF_8));
    return new Uuid(hash.getMostSignificantBits(), hash.getLeastSignificantBits());
  }
}
