package io.millrace.simulation.scene;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.link.LinkUpdate;
import io.millrace.metadata.link.LinkUpdate.TopicChange;
import io.millrace.peer.PeerObserver;
import io.millrace.peer.PeerRequest;
import io.millrace.peer.Peers;
import io.millrace.peer.ResponseHandler;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.World;
import io.millrace.simulation.client.Requests;
import io.millrace.simulation.client.ShareRequests;
import io.millrace.simulation.client.admin.AdminRequests;
import io.millrace.simulation.cluster.SimulatedCluster;
import io.millrace.simulation.link.LinkedClusters;
import io.millrace.simulation.link.Site;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AddRaftVoterRequestData;
import org.apache.kafka.common.message.AddRaftVoterResponseData;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.BrokerRegistrationRequestData;
import org.apache.kafka.common.message.BrokerRegistrationResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.ControllerRegistrationRequestData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.controller.QuorumFeatures;

/// Admin requests to one cluster. Those for groups need a cluster of one node.
record SiteAdmin(LinkedClusters clusters, Site site) {

  Errors addPartitions(String topic, int count) {
    return Requests.error(site.send(AdminRequests.grow(topic, count).setTimeoutMs(5_000)));
  }

  /// Registers broker 9 with only Kafka's features.
  Errors registerKafkaBroker() {
    var request = kafkaBroker(site.cluster.clusterId());
    return Errors.forCode(((BrokerRegistrationResponseData) sendToController(request)).errorCode());
  }

  /// The registration of broker 9, which has no capabilities.
  static BrokerRegistrationRequestData kafkaBroker(String clusterId) {
    var request =
        new BrokerRegistrationRequestData()
            .setBrokerId(9)
            .setClusterId(clusterId)
            .setIncarnationId(new Uuid(9, 9))
            .setLogDirs(List.of(new Uuid(9, 9)));
    request
        .listeners()
        .add(
            new BrokerRegistrationRequestData.Listener()
                .setName("PLAINTEXT")
                .setHost("kafka")
                .setPort(9092));
    QuorumFeatures.defaultSupportedFeatureMap(false)
        .forEach((name, range) ->
            request
                .features()
                .add(
                    new BrokerRegistrationRequestData.Feature()
                        .setName(name)
                        .setMinSupportedVersion(range.min())
                        .setMaxSupportedVersion(range.max())));
    return request;
  }

  /// Registers controller 9 without capabilities, and returns the message of the attempt to make it
  /// a voter.
  String addKafkaVoter() {
    sendToController(
        new ControllerRegistrationRequestData()
            .setControllerId(9)
            .setIncarnationId(new Uuid(9, 9)));
    clusters.await(
        "the registration", () -> site.cluster.image().cluster().controllers().containsKey(9));
    return ((AddRaftVoterResponseData)
            sendToController(new AddRaftVoterRequestData().setVoterId(9)))
        .errorMessage();
  }

  /// Adds partitions to a mirror, as a request does that races with a demotion.
  void addMirrorPartitions(String topic, int count) {
    sendToController(
        LinkUpdate.of(TopicChange.atLeast(site.cluster.image().topics().getTopic(topic), count, 0))
            .toRequest());
  }

  void raiseMirrorEpoch(TopicPartition id, int epoch) {
    sendToController(
        LinkUpdate.of(new LinkUpdate.EpochRaise(id.topic(), id.partition(), epoch)).toRequest());
  }

  ApiMessage sendToController(ApiMessage request) {
    return sendToController(site.name + 1, request);
  }

  ApiMessage sendToController(String host, ApiMessage request) {
    World machine = clusters.world.node(SimulatedCluster.CLIENTS);
    EventLoop loop = machine.loops().getFirst();
    List<ApiMessage> responses = new ArrayList<>();
    loop.execute(() ->
        new Peers(machine, "CONTROLLER")
            .connection(
                host, SimulatedCluster.CONTROLLER_PORT, loop, "kafka", 5_000, 1, PeerObserver.NONE)
            .send(
                PeerRequest.of(request),
                5_000,
                ResponseHandler.parsed(ApiKeys.forId(request.apiKey()), responses::add, _ -> {})));
    clusters.await("a response of the controller", () -> !responses.isEmpty());
    return responses.getFirst();
  }

  void setShareStart(String group, TopicPartition id, long offset) {
    site.send(new FindCoordinatorRequestData().setCoordinatorKeys(List.of(group)));
    var request = ShareRequests.reset(group, id, offset);
    clusters.await(
        "a start offset",
        () -> {
          site.send(request);
          return shareStart(group) == offset;
        });
  }

  void joinAndLeaveShareGroup(String group, String topic) {
    shareHeartbeats(group, topic, 0, -1);
  }

  /// Member epoch 0 joins, and -1 leaves.
  void shareHeartbeats(String group, String topic, int... epochs) {
    for (int epoch : epochs) {
      var request =
          new ShareGroupHeartbeatRequestData()
              .setGroupId(group)
              .setMemberId("worker")
              .setMemberEpoch(epoch)
              .setSubscribedTopicNames(List.of(topic));
      Errors.forCode(((ShareGroupHeartbeatResponseData) site.send(request)).errorCode())
          .maybeThrow();
    }
  }

  void deleteGroup(String group) {
    Requests.error(site.send(new DeleteGroupsRequestData().setGroupsNames(List.of(group))))
        .maybeThrow();
  }

  /// The share group's only start offset, or -1.
  long shareStart(String group) {
    var request = ShareRequests.describeOffsets();
    request.groups().getFirst().setGroupId(group);
    var response = (DescribeShareGroupOffsetsResponseData) site.send(request);
    return response.groups().getFirst().topics().stream()
        .mapToLong(topic -> topic.partitions().getFirst().startOffset())
        .findFirst()
        .orElse(-1);
  }

  void deleteTopic(String topic) {
    site.send(AdminRequests.delete(topic).setTimeoutMs(5_000));
  }

  Errors deleteRecords(TopicPartition id, long offset) {

    return Requests.error(
        site.send(site.leader(id), AdminRequests.trim(id, offset).setTimeoutMs(5_000)));
  }

  Errors set(String topic, String key, String value) {
    return set(ConfigResource.Type.TOPIC, topic, key, value);
  }

  Errors set(ConfigResource.Type type, String name, String key, String value) {
    return Requests.error(
        site.send(
            AdminRequests.set(
                new ConfigResource(type, name), Collections.singletonMap(key, value))));
  }

  ApiError replaceSettings(String topic, Map<String, String> values) {
    var resource =
        new AlterConfigsRequestData.AlterConfigsResource()
            .setResourceType(ConfigResource.Type.TOPIC.id())
            .setResourceName(topic);
    new TreeMap<>(values)
        .forEach((key, value) ->
            resource
                .configs()
                .add(new AlterConfigsRequestData.AlterableConfig().setName(key).setValue(value)));
    var request = new AlterConfigsRequestData();
    request.resources().add(resource);
    var result = ((AlterConfigsResponseData) site.send(request)).responses().getFirst();
    return new ApiError(result.errorCode(), result.errorMessage());
  }

  Map<String, String> settings(String topic) {
    return site.cluster
        .image()
        .configs()
        .configMapForResource(new ConfigResource(ConfigResource.Type.TOPIC, topic));
  }

  void commit(String group, TopicPartition id, long offset) {
    clusters.await("a commit", () -> tryCommit(group, id, offset) == Errors.NONE);
  }

  Errors tryCommit(String group, TopicPartition id, long offset) {
    site.send(new FindCoordinatorRequestData().setCoordinatorKeys(List.of(group)));
    var request = Requests.commit(group, site.topicId(id.topic()), id.partition(), offset);
    return Requests.error(site.send(request));
  }

  /// Leaves an empty group that has had a consumer.
  void joinAndLeave(String group) {
    heartbeats(group, 0, -1);
  }

  /// Member epoch 0 subscribes to `orders`, and -1 leaves.
  void heartbeats(String group, int... epochs) {
    for (int epoch : epochs) {
      var request =
          new ConsumerGroupHeartbeatRequestData()
              .setGroupId(group)
              .setMemberId("member")
              .setMemberEpoch(epoch)
              .setRebalanceTimeoutMs(5_000)
              .setSubscribedTopicNames(List.of("orders"))
              .setTopicPartitions(List.of());
      assertThat(((ConsumerGroupHeartbeatResponseData) site.send(request)).errorCode()).isZero();
    }
  }

  /// The group's first offset, or -1.
  long committed(String group) {
    var response =
        (OffsetFetchResponseData)
            site.send(
                new OffsetFetchRequestData()
                    .setGroups(
                        List.of(new OffsetFetchRequestGroup().setGroupId(group).setTopics(null))));
    return response.groups().getFirst().topics().stream()
        .mapToLong(topic -> topic.partitions().getFirst().committedOffset())
        .findFirst()
        .orElse(-1);
  }

  InitProducerIdResponseData initProducer(String transactionalId) {
    site.send(
        new FindCoordinatorRequestData()
            .setKeyType((byte) 1)
            .setCoordinatorKeys(List.of(transactionalId)));
    var request =
        new InitProducerIdRequestData()
            .setTransactionalId(transactionalId)
            .setTransactionTimeoutMs(600_000);
    List<InitProducerIdResponseData> responses = new ArrayList<>();
    clusters.await(
        "a producer id",
        () -> {
          responses.add((InitProducerIdResponseData) site.send(request));
          return responses.getLast().errorCode() == 0;
        });
    return responses.getLast();
  }

  /// Writes one value in a new transaction.
  ///
  /// @return commits it
  Runnable beginTransaction(String transactionalId, TopicPartition id, String value) {
    var producer = initProducer(transactionalId);
    var batch =
        MemoryRecords.withTransactionalRecords(
            Compression.NONE,
            producer.producerId(),
            producer.producerEpoch(),
            0,
            new SimpleRecord(
                clusters.world.clock().wallMs(), Utils.utf8(value), Utils.utf8(value)));
    var request =
        Requests.produce(site.topicId(id.topic()), id.partition(), batch)
            .setTransactionalId(transactionalId)
            .setAcks((short) -1)
            .setTimeoutMs(5_000);
    Requests.error(site.send(request)).maybeThrow();
    var commit =
        new EndTxnRequestData()
            .setTransactionalId(transactionalId)
            .setProducerId(producer.producerId())
            .setProducerEpoch(producer.producerEpoch())
            .setCommitted(true);
    return () ->
        clusters.await(
            "the commit", () -> ((EndTxnResponseData) site.send(commit)).errorCode() == 0);
  }
}
