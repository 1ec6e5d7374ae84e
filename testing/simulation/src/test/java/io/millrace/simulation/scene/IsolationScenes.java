package io.millrace.simulation.scene;

import static io.millrace.simulation.SteadyCluster.SECOND;
import static io.millrace.simulation.SteadyCluster.TOPIC;
import static io.millrace.simulation.scene.Stage.check;

import io.millrace.replication.region.RouteTag;
import io.millrace.simulation.SteadyCluster;
import io.millrace.simulation.client.ClientSoftware;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.Requests;
import io.millrace.simulation.client.transaction.SteadyTransactions;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.virtual.VirtualNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransaction;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;

/// Three regions 120 ms apart, whose clients reach every broker during a cut. These scenes need the
/// simulator's class loader.
public final class IsolationScenes {
  private static final TopicPartition FIRST = new TopicPartition(TOPIC, 0);

  private final SteadyCluster stage =
      new SteadyCluster(
          4, "nodes=3 regions=3", Map.of("leader.imbalance.check.interval.seconds", "1"));
  private final List<SteadyTransactions> load = new ArrayList<>();
  private final VirtualNode machine;
  private final ClusterClient client;

  private IsolationScenes() {
    stage.cluster.startAll();
    stage.await("the cluster forms", stage.cluster::allReady);
    machine = stage.makeTopic(3);
    stage.world.runFor(2 * SECOND);
    client =
        new ClusterClient(machine, machine.loops().getFirst(), "probe", stage.cluster.bootstrap());
    client.loop().execute(() -> client.awaitTopic(TOPIC, () -> {}));
    stage.await("the metadata", () -> client.leader(FIRST) >= 0);
  }

  /// Two of the cuts fence a broker. The third separates coordinators from partition leaders.
  public static void transactionsResumeWhenTwoRegionsLoseEachOther() {
    IsolationScenes scene = new IsolationScenes().withTransactions();
    for (int node = 1; node <= 3; node++) {
      scene.survivesCut(node, node % 3 + 1);
    }
  }

  public static void transactionsResumeWhenARegionIsCutOff() {
    IsolationScenes scene = new IsolationScenes().withTransactions();
    for (int node = 1; node <= 3; node++) {
      scene.survivesCut(node, node % 3 + 1, (node + 1) % 3 + 1);
    }
  }

  public static void theLastBrokerKeepsItsClientsWhenTheOthersCrash() {
    IsolationScenes scene = new IsolationScenes();
    scene.followers().forEach(SimulatedNode::kill);
    check(scene.failedFetches(40) == 0, "a client was disconnected");
  }

  public static void theLastBrokerKeepsServingWhenTheOthersFreeze() {
    IsolationScenes scene = new IsolationScenes();
    scene.followers().forEach(node -> node.machine().pause(60 * SECOND));
    int early = scene.failedFetches(80);
    int late = scene.failedFetches(40);
    check(early > 0 && early <= 7 && late <= 1, "failed fetches: " + early + ", then " + late);
  }

  public static void anOvertakenMarkerIsRejected() {
    IsolationScenes scene = new IsolationScenes();
    int leader = scene.client.leader(FIRST);
    check(scene.writeMarker(leader % 3 + 1, new RouteTag(leader, 9, 1, 8)), "not relayed");
    check(!scene.writeMarker(leader, new RouteTag(leader, 9, 1, 7)), "a late marker was written");
    check(scene.writeMarker(leader, new RouteTag(leader, 9, 2, 1)), "rejected after a restart");
  }

  public static void aReplacedCoordinatorGivesNoFinalResponse() {
    IsolationScenes scene = new IsolationScenes();
    var init =
        new InitProducerIdRequestData().setTransactionalId("t").setTransactionTimeoutMs(60_000);
    var find =
        new FindCoordinatorRequestData()
            .setKeyType(CoordinatorType.TRANSACTION.id())
            .setCoordinatorKeys(List.of("t"));
    scene.stage.await("a coordinator", () -> scene.returns(1, find, Errors.NONE));
    int old =
        ((FindCoordinatorResponseData) scene.call(1, find)).coordinators().getFirst().nodeId();
    scene.stage.await("a producer id", () -> scene.returns(old, init, Errors.NONE));
    long producerId = ((InitProducerIdResponseData) scene.call(old, init)).producerId();
    // An epoch that only a successor could have assigned.
    short epoch = 7;
    var topic = new AddPartitionsToTxnTopic().setName(TOPIC).setPartitions(List.of(0));
    var transaction =
        new AddPartitionsToTxnTransaction()
            .setTransactionalId("t")
            .setProducerId(producerId)
            .setProducerEpoch(epoch)
            .setVerifyOnly(true);
    transaction.topics().add(topic);
    var verify = new AddPartitionsToTxnRequestData();
    verify.transactions().add(transaction);
    List<ApiMessage> requests =
        List.of(
            verify,
            init.setProducerId(producerId).setProducerEpoch(epoch),
            new AddOffsetsToTxnRequestData()
                .setTransactionalId("t")
                .setProducerId(producerId)
                .setProducerEpoch(epoch)
                .setGroupId("g"),
            new EndTxnRequestData()
                .setTransactionalId("t")
                .setProducerId(producerId)
                .setProducerEpoch(epoch));
    for (ApiMessage request : requests) {
      scene.stage.await(
          "PRODUCER_FENCED for " + request,
          () -> scene.returns(old, request, Errors.PRODUCER_FENCED));
    }

    scene.cut(old, old % 3 + 1, (old + 1) % 3 + 1);
    scene.stage.world.runFor(5 * SECOND);
    for (ApiMessage request : requests) {
      scene.stage.await(
          "COORDINATOR_NOT_AVAILABLE for " + request,
          () -> scene.returns(old, request, Errors.COORDINATOR_NOT_AVAILABLE));
    }
  }

  private boolean returns(int broker, ApiMessage request, Errors error) {
    ApiMessage response = call(broker, request);
    if (response == null) {
      return false;
    }
    ApiKeys api = ApiKeys.forId(request.apiKey());
    short version = api.latestVersion(false);
    return AbstractResponse.parseResponse(
            api, MessageUtil.toByteBufferAccessor(response, version), version)
        .errorCounts()
        .containsKey(error);
  }

  /// One producer for each pair of coordinator and partition leader.
  private IsolationScenes withTransactions() {
    for (int i = 0; i < 9; i++) {
      load.add(
          new SteadyTransactions(
              machine,
              stage.cluster.bootstrap(),
              ClientSoftware.values()[i % 2],
              "payments-" + i,
              new TopicPartition(TOPIC, i / 3)));
    }
    stage.await("transactions commit", () -> load.stream().allMatch(it -> it.consumed() > 1));
    return this;
  }

  private void cut(int node, int... others) {
    for (int other : others) {
      stage.world.network().link(stage.cluster.host(node), stage.cluster.host(other)).cut();
      stage.world.network().link(stage.cluster.host(other), stage.cluster.host(node)).cut();
    }
  }

  private void survivesCut(int node, int... others) {
    load.forEach(SteadyTransactions::takeLongestPauseNanos);
    cut(node, others);
    stage.world.runFor(9 * SECOND);
    for (SteadyTransactions it : load) {
      long pauseMs = it.takeLongestPauseNanos() / 1_000_000;

      check(pauseMs < 5_000, "a pause of " + pauseMs + " ms at node " + node + ": " + it);
      check(it.consumed() >= it.committed() - 2, "the consumer has stalled: " + it);
    }
    stage.world.network().heal();
    stage.await("the replicas return", stage.cluster::isWhole);
    stage.world.runFor(4 * SECOND);
  }

  private List<SimulatedNode> followers() {
    return stage.cluster.nodes().stream().filter(it -> it.id() != client.leader(FIRST)).toList();
  }

  /// Each fetch waits 200 ms.
  private int failedFetches(int count) {
    int failed = 0;
    for (int i = 0; i < count; i++) {
      var fetch = Requests.fetch(client, FIRST, 0, 1_000, 200, IsolationLevel.READ_UNCOMMITTED);
      boolean served =
          call(client.leader(FIRST), fetch) instanceof FetchResponseData response
              && response.responses().getFirst().partitions().getFirst().errorCode()
                  == Errors.NONE.code();
      failed += served ? 0 : 1;
    }
    return failed;
  }

  private boolean writeMarker(int broker, RouteTag tag) {
    var topic = new WritableTxnMarkerTopic().setName(TOPIC).setPartitionIndexes(List.of(0));
    var request =
        new WriteTxnMarkersRequestData()
            .setMarkers(List.of(new WritableTxnMarker().setTopics(List.of(topic))));
    var response = (WriteTxnMarkersResponseData) call(broker, tag.addTo(request));
    return response.markers().getFirst().topics().getFirst().partitions().getFirst().errorCode()
        == Errors.NONE.code();
  }

  /// Null after a disconnect.
  private ApiMessage call(int broker, ApiMessage request) {
    var response = new CompletableFuture<ApiMessage>();
    client
        .loop()
        .execute(() ->
            client
                .broker(broker)
                .send(ApiKeys.forId(request.apiKey()), request, response::complete));
    return stage.world.await(response, 10 * SECOND);
  }
}
