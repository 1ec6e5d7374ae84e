package io.millrace.server.api;

import io.millrace.config.ConfigView;
import io.millrace.config.InvalidConfiguration;
import io.millrace.config.NodeConfig;
import io.millrace.metadata.controller.ControllerHost;
import io.millrace.metadata.controller.Reassignments;
import io.millrace.metadata.image.TestImages;
import io.millrace.network.quota.ClientQuotas;
import io.millrace.network.request.connection.ApiTable;
import io.millrace.runtime.Clock;
import io.millrace.security.Authorization;
import io.millrace.server.AdminApis;
import io.millrace.server.api.config.BrokerLoggers;
import io.millrace.server.api.config.Loggers;
import io.millrace.server.api.controller.ControllerApis;
import io.millrace.server.api.controller.ControllerCalls;
import io.millrace.server.api.controller.ControllerForwarder;
import io.millrace.server.api.controller.FakeController;
import io.millrace.server.api.controller.LocalRoute;
import io.millrace.virtual.FakeClock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.metadata.FeatureLevelRecord;
import org.apache.kafka.common.metadata.RegisterControllerRecord;
import org.apache.kafka.common.metadata.RegisterControllerRecord.ControllerEndpoint;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.server.common.KRaftVersion;
import org.jspecify.annotations.Nullable;

/// A cluster of one node made of metadata records, and the tables of its two listeners. The
/// controller is a fake one: what it agrees to does not reach the metadata by itself.
public final class TestCluster {

  public static final String CLUSTER_ID = "test-cluster-00000000";

  public final ConfigView configs;
  public final ClientClusterView view;
  public final FakeController controller = new FakeController();
  public final FakeLoggers loggers = new FakeLoggers();
  public final ApiTable broker;
  public final ApiTable controllers;

  private MetadataImage image = MetadataImage.EMPTY;

  public TestCluster() {
    this(Map.of(), Authorization.ALLOW_ALL);
  }

  public TestCluster(Map<String, String> properties, Authorization authorization) {
    try {
      configs = new ConfigView(NodeConfig.parse(properties));
    } catch (InvalidConfiguration e) {
      throw new AssertionError(e);
    }
    view = new ClientClusterView(CLUSTER_ID, 1, () -> KRaftVersion.KRAFT_VERSION_1);
    Clock clock = FakeClock.STOPPED;
    BrokerLoggers brokerLoggers = new BrokerLoggers(1, loggers);
    ControllerCalls calls =
        new ControllerCalls(
            controller,
            controller::registerBroker,
            (context, heartbeat) ->
                controller
                    .processBrokerHeartbeat(context, heartbeat)
                    .thenApply(ControllerHost::toResponse),
            new Reassignments(controller, (_, _) -> CompletableFuture.completedFuture(null)),
            null,
            (listener, header, request, onResponse) ->
                onResponse.accept(emptyAnswer(header.requestApiKey())),
            clock,
            ClientQuotas.usual(clock),
            authorization,
            view::image,
            brokerLoggers,
            configs.node());
    Forwarder forwarder =
        new ControllerForwarder(
            () -> new LocalRoute(calls, () -> 0), clock, 30_000, (_, then) -> then.run());
    AdminApis apis = new AdminApis(view, authorization, configs, brokerLoggers, clock);
    ApiTable[] tables = new ApiTable[2];
    ApiTable.Builder forBroker = ApiTable.builder();
    apis.addToBroker(
        forBroker, () -> tables[0], forwarder, new TopicCreation(forwarder, view, configs));
    ApiTable.Builder forController = ApiTable.builder();
    apis.addToController(forController, () -> tables[1]);
    ControllerApis.addTo(forController, calls, authorization, () -> 0);
    tables[0] = forBroker.build();
    tables[1] = forController.build();
    broker = tables[0];
    controllers = tables[1];
    replay(
        TestImages.latestVersion(),
        new FeatureLevelRecord().setName("group.version").setFeatureLevel((short) 1));
  }

  private static ApiMessage emptyAnswer(short apiId) {
    return ApiMessageType.fromApiKey(apiId).newResponse();
  }

  /// Takes records into the image and publishes it to the configuration and the view.
  public void replay(ApiMessage... records) {
    image =
        TestImages.publish(
            image,
            (delta, next, manifest) -> {
              configs.onImage(delta, next, manifest);
              view.onImage(delta, next, manifest);
            },
            records);
  }

  public TestCluster withBroker(int id, boolean fenced) {
    replay(
        TestImages.broker(id, 10 + id, "broker" + id, 9092).setFenced(fenced).setRack("rack" + id));
    return this;
  }

  public TestCluster withController(int id) {
    RegisterControllerRecord record =
        new RegisterControllerRecord()
            .setControllerId(id)
            .setIncarnationId(new Uuid(7, id))
            .setZkMigrationReady(false);
    record
        .endPoints()
        .add(
            new ControllerEndpoint()
                .setName("CONTROLLER")
                .setHost("controller" + id)
                .setPort(9093)
                .setSecurityProtocol(SecurityProtocol.PLAINTEXT.id));
    replay(record);
    view.onLeaderChange(id, 1);
    return this;
  }

  /// A topic led by broker 1, without other replicas.
  public TestCluster withTopic(String name, Uuid id, int partitions) {
    List<ApiMessage> records = new ArrayList<>();
    records.add(new TopicRecord().setName(name).setTopicId(id));
    for (int i = 0; i < partitions; i++) {
      records.add(TestImages.partition(id, i, 1).setLeaderEpoch(3).setPartitionEpoch(4));
    }
    replay(records.toArray(ApiMessage[]::new));
    return this;
  }

  public TestCluster withConfig(
      ConfigResource.Type type, String resource, String name, @Nullable String value) {
    replay(TestImages.setting(type, resource, name, value));
    return this;
  }

  /// Two loggers.
  public static final class FakeLoggers implements Loggers {

    private final TreeMap<String, String> levels =
        new TreeMap<>(Map.of(ROOT, "INFO", "io.millrace.log", "INFO"));

    @Override
    public SortedMap<String, String> levels() {
      return levels;
    }

    @Override
    public void setLevel(String logger, @Nullable String level) {
      levels.put(logger, level == null ? "INFO" : level);
    }
  }
}
