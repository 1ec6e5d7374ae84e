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
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.utils.Utils;

/// The topics and groups of a node, and the response to every request except Produce and Fetch.
final class NodeState {
  private static final String HOST = "127.0.0.1";
  private static final Set<ApiKeys> APIS =
      EnumSet.of(
          ApiKeys.API_VERSIONS,
          ApiKeys.METADATA,
          ApiKeys.CREATE_TOPICS,
          ApiKeys.DELETE_TOPICS,
          ApiKeys.INIT_PRODUCER_ID,
          ApiKeys.LIST_OFFSETS,
          ApiKeys.FIND_COORDINATOR,
          ApiKeys.JOIN_GROUP,
          ApiKeys.SYNC_GROUP,
          ApiKeys.HEARTBEAT,
          ApiKeys.OFFSET_FETCH,
          ApiKeys.TXN_OFFSET_COMMIT,
          ApiKeys.END_TXN,
          ApiKeys.PRODUCE,
          ApiKeys.FETCH);

  private static final Map<ApiKeys, Short> ONLY_VERSIONS =
      Map.of(
          ApiKeys.PRODUCE,
          (short) 13,
          ApiKeys.FETCH,
          (short) 18,
          ApiKeys.OFFSET_FETCH,
          (short) 9,
          ApiKeys.TXN_OFFSET_COMMIT,
          (short) 5);

  /// Stands for both `__transaction_state` and `__consumer_offsets`.
  private static final String COORDINATOR_TOPIC = "__coordinators";

  private static final int COORDINATOR_PARTITIONS = 50;

  private final Path directory;
  private final Flusher flusher;
  private final Journal journal;
  private final List<Integer> ports;
  private final Map<String, MetadataResponseData.MetadataResponseTopic> topics = new HashMap<>();
  private final Map<Uuid, List<Replica>> replicas = new HashMap<>();
  private final Map<String, Group> groups = new HashMap<>();
  private final List<Replica> coordinatorLogs;

  /// @param ports of all nodes' client listeners, in the order of their ids
  NodeState(Path directory, List<Integer> ports, Flusher flusher, Journal journal)
      throws IOException {
    this.journal = journal;
    this.flusher = flusher;
    this.directory = directory;
    this.ports = ports;
    create(
        new CreatableTopic().setName(COORDINATOR_TOPIC).setNumPartitions(COORDINATOR_PARTITIONS));
    topics.remove(COORDINATOR_TOPIC);
    coordinatorLogs = Objects.requireNonNull(replicas.get(id(COORDINATOR_TOPIC)));
  }

  /// @param key the hash of a group id or a transactional id, or the producer id of the latter
  Replica coordinatorLog(long key) {
    return coordinatorLogs.get(Utils.abs((int) key) % COORDINATOR_PARTITIONS);
  }

  Journal journal() {
    return journal;
  }

  private Group group(String id) {
    return groups.computeIfAbsent(id, _ -> new Group());
  }

  Replica replica(Uuid topic, int partition) {
    return Objects.requireNonNull(replicas.get(topic), "no such topic").get(partition);
  }

  ApiMessage apply(ApiMessage request) throws IOException {
    return switch (request) {
      case ApiVersionsRequestData _ -> versions();
      case MetadataRequestData _ -> metadata();
      case InitProducerIdRequestData init ->
          new InitProducerIdResponseData()
              .setProducerId(Utils.abs(Objects.hashCode(init.transactionalId())));
      case EndTxnRequestData end ->
          new EndTxnResponseData()
              .setProducerId(end.producerId())
              .setProducerEpoch((short) ((end.producerEpoch() + 1) & Short.MAX_VALUE));
      case FindCoordinatorRequestData find -> coordinator(find.coordinatorKeys().getFirst());
      case JoinGroupRequestData join -> group(join.groupId()).join(join);
      case SyncGroupRequestData sync -> group(sync.groupId()).sync(sync, this::partitionCount);
      case HeartbeatRequestData _ -> new HeartbeatResponseData();
      case TxnOffsetCommitRequestData commit -> group(commit.groupId()).commit(commit);
      case OffsetFetchRequestData fetch -> {
        String id = fetch.groups().getFirst().groupId();
        yield group(id).offsets(id);
      }
      case CreateTopicsRequestData create -> create(create.topics().iterator().next());
      case DeleteTopicsRequestData delete -> delete(delete.topics().getFirst());
      case ListOffsetsRequestData list -> offsets(list.topics().getFirst());
      default -> throw new IOException("unsupported request: " + ApiKeys.forId(request.apiKey()));
    };
  }

  private int partitionCount(String topic) {
    return replicas.getOrDefault(id(topic), List.of()).size();
  }

  private ApiMessage coordinator(String key) {
    int node = coordinatorLog(key.hashCode()).leader();
    var found =
        new FindCoordinatorResponseData.Coordinator()
            .setKey(key)
            .setNodeId(node + 1)
            .setHost(HOST)
            .setPort(ports.get(node));
    return new FindCoordinatorResponseData().setCoordinators(List.of(found));
  }

  private static ApiMessage versions() {
    var response = new ApiVersionsResponseData().setFinalizedFeaturesEpoch(0);
    response
        .finalizedFeatures()
        .add(
            new ApiVersionsResponseData.FinalizedFeatureKey()
                .setName("transaction.version")
                .setMinVersionLevel((short) 2)
                .setMaxVersionLevel((short) 2));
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
          .add(new MetadataResponseBroker().setNodeId(i + 1).setHost(HOST).setPort(ports.get(i)));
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
        created.add(new Replica(id, index, nodes.getFirst() - 1, file));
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
