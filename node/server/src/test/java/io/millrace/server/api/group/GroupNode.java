package io.millrace.server.api.group;

import io.millrace.config.ConfigView;
import io.millrace.config.InvalidConfiguration;
import io.millrace.config.NodeConfig;
import io.millrace.coordination.group.GroupCoordinatorHost;
import io.millrace.metadata.image.TestImages;
import io.millrace.network.request.Request;
import io.millrace.network.request.connection.ApiCaller;
import io.millrace.network.request.connection.ApiTable;
import io.millrace.security.Authorization;
import io.millrace.server.api.ClientClusterView;
import io.millrace.server.api.TopicCreation;
import io.millrace.virtual.VirtualNode;
import io.millrace.virtual.VirtualWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.metadata.FeatureLevelRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.server.common.KRaftVersion;
import org.apache.kafka.server.share.persister.NoOpStatePersister;
import org.apache.kafka.server.util.PartitionMetadataClient;

/// A node's group APIs with a real coordinator behind them, in a virtual world; the topics `orders`
/// (3 partitions) and `payments` (1). The controller only takes notes.
final class GroupNode {
  static final Uuid OFFSETS = new Uuid(6, 0);
  static final Uuid ORDERS = new Uuid(6, 1);

  /// Topics that the controller was asked for.
  final List<String> asked = new ArrayList<>();

  /// What the controller says to that.
  Errors controllerSays = Errors.NONE;

  private final VirtualWorld world = VirtualWorld.builder(20_260_102L).build();
  private final ClientClusterView view;
  private final GroupCoordinatorHost host;
  private final Map<TopicPartition, NodeLog> logs =
      new TreeMap<>((a, b) -> a.partition() - b.partition());
  private final ApiTable table;
  private final ApiCaller caller;
  private MetadataImage image = MetadataImage.EMPTY;

  GroupNode() {
    this(Map.of(), Authorization.ALLOW_ALL, true);
  }

  GroupNode(Map<String, String> settings, Authorization authorization, boolean withOffsetsTopic) {
    Map<String, String> properties = new TreeMap<>(settings);
    properties.put("group.initial.rebalance.delay.ms", "0");
    properties.put("offsets.topic.num.partitions", "2");
    ConfigView configs;
    try {
      configs = new ConfigView(NodeConfig.parse(properties));
    } catch (InvalidConfiguration e) {
      throw new AssertionError(e);
    }
    view = new ClientClusterView("cluster", 1, () -> KRaftVersion.KRAFT_VERSION_1);
    VirtualNode node = world.node("node");
    host =
        new GroupCoordinatorHost(
            node,
            1,
            () -> configs.current().values(),
            node.loops(),
            partition -> logs.get(partition),
            Optional.empty(),
            (id, producer, epoch, partitions, adds, then) -> then.accept(Map.of()),
            new NoOpStatePersister(),
            new PartitionMetadataClient() {
              @Override
              public Map<TopicPartition, CompletableFuture<OffsetResponse>> listLatestOffsets(
                  Set<TopicPartition> partitions) {
                return Map.of();
              }

              @Override
              public void close() {}
            });
    ApiTable.Builder apis = ApiTable.builder();
    GroupApis.addToBroker(
        apis,
        host.service(),
        view,
        authorization,
        configs.node().values(),
        new TopicCreation(this::forward, view, configs),
        this::forward,
        id -> new TopicPartition(Topic.TRANSACTION_STATE_TOPIC_NAME, 0),
        node.clock());
    table = apis.build();
    caller = ApiCaller.ofBroker().alongside(() -> world.runFor(10_000_000));
    publishCluster();
    host.start(image);
    publishTopic("orders", ORDERS, 3);
    publishTopic("payments", new Uuid(6, 2), 1);
    if (withOffsetsTopic) {
      publishTopic(Topic.GROUP_METADATA_TOPIC_NAME, OFFSETS, 2);
    }
    world.runFor(10_000_000);
  }

  ApiTable table() {
    return table;
  }

  <R extends ApiMessage> R ask(ApiKeys api, int version, ApiMessage body, Class<R> answer) {
    return caller.ask(table, api, version, body, answer);
  }

  void setFeature(String name, int level) {
    publish(new FeatureLevelRecord().setName(name).setFeatureLevel((short) level));
  }

  private void publishCluster() {

    publish(
        TestImages.latestVersion(),
        new FeatureLevelRecord().setName("group.version").setFeatureLevel((short) 1),
        new FeatureLevelRecord().setName("streams.version").setFeatureLevel((short) 1),
        TestImages.broker(1, 1, "broker1", 9092));
  }

  private void publishTopic(String name, Uuid id, int partitions) {
    List<ApiMessage> records = new ArrayList<>();
    records.add(new TopicRecord().setName(name).setTopicId(id));
    for (int i = 0; i < partitions; i++) {
      if (id.equals(OFFSETS)) {
        logs.put(new TopicPartition(name, i), new NodeLog());
      }
      records.add(TestImages.partition(id, i, 1));
    }
    publish(records.toArray(ApiMessage[]::new));
  }

  private void publish(ApiMessage... records) {
    image =
        TestImages.publish(
            image,
            (delta, next, manifest) -> {
              host.onImage(delta, next);
              view.onImage(delta, next, manifest);
            },
            records);
  }

  private CompletionStage<ApiMessage> forward(Request request, ApiMessage body) {
    CreateTopicsResponseData response = new CreateTopicsResponseData();
    for (CreatableTopic topic : ((CreateTopicsRequestData) body).topics()) {
      asked.add(topic.name());
      response
          .topics()
          .mustAdd(
              new CreatableTopicResult()
                  .setName(topic.name())
                  .setErrorCode(controllerSays.code())
                  .setErrorMessage(controllerSays.message()));
    }
    return CompletableFuture.completedFuture(response);
  }

  /// A member joins the consumer group `modern`.
  ConsumerGroupHeartbeatResponseData heartbeat() {
    return ask(
        ApiKeys.CONSUMER_GROUP_HEARTBEAT,
        1,
        new ConsumerGroupHeartbeatRequestData()
            .setGroupId("modern")
            .setMemberId(new Uuid(1, 1).toString())
            .setMemberEpoch(0)
            .setRebalanceTimeoutMs(5_000)
            .setSubscribedTopicNames(List.of("orders"))
            .setTopicPartitions(List.of()),
        ConsumerGroupHeartbeatResponseData.class);
  }

  static IntStream versions(ApiKeys api) {
    return IntStream.rangeClosed(api.oldestVersion(), api.latestVersion(false));
  }
}
