package io.millrace.simulation.scene;

import static io.millrace.simulation.client.ShareRequests.GROUP;
import static io.millrace.simulation.client.ShareRequests.JOBS;
import static io.millrace.simulation.client.ShareRequests.LETTERS;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.api.Operation;
import io.millrace.admin.health.HealthReport;
import io.millrace.admin.report.SharePartitionStatus;
import io.millrace.admin.report.ShareRetention;
import io.millrace.admin.report.ShareRetry;
import io.millrace.coordination.share.FailedRecords;
import io.millrace.coordination.share.StateMessages;
import io.millrace.runtime.World;
import io.millrace.simulation.SteadyCluster;
import io.millrace.simulation.client.BlockingClient;
import io.millrace.simulation.client.ClientProcess;
import io.millrace.simulation.client.ClientSoftware;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.Requests;
import io.millrace.simulation.client.ShareRequests;
import io.millrace.simulation.client.admin.TopicSetUp;
import io.millrace.simulation.cluster.SimulatedCluster;
import io.millrace.simulation.queue.QueueWork;
import io.millrace.simulation.scenario.Scenario;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateResponseData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData;
import org.apache.kafka.common.message.WriteShareGroupStateResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.share.SharePartitionKey;

/// One node with a share group at offset 0 of one partition. Each call runs the simulation until
/// its response has arrived.
final class QueueStage {
  final SteadyCluster stage;
  final ClusterClient admin;

  QueueStage(String... groupSettings) {
    Map<String, String> settings = QueueWork.settings(Scenario.DEFAULT);
    settings.put("group.share.max.share.sessions", "3");
    settings.put("group.share.max.size", "3");
    stage = new SteadyCluster(1, 1, settings);
    stage.cluster.startAll();
    stage.await("the node", stage.cluster::allReady);
    admin = client(machine(), "admin");
    for (String name : List.of(JOBS, LETTERS)) {
      TopicSetUp topic = new TopicSetUp(machine(), stage.cluster.bootstrap(), name, 1, 1);
      topic.start();
      stage.await(name, topic::isDone);
    }
    refreshMetadata();
    configureLetters("errors.deadletterqueue.group.enable=true");
    call(
        ShareRequests.configure(
            ConfigResource.Type.GROUP,
            GROUP,
            "errors.deadletterqueue.topic.name=" + LETTERS,
            "errors.deadletterqueue.copy.record.enable=true"));
    call(ShareRequests.configure(ConfigResource.Type.GROUP, GROUP, groupSettings));
    call(new FindCoordinatorRequestData().setCoordinatorKeys(List.of(GROUP)));
    pass(1);
    reset(0);
  }

  private void refreshMetadata() {
    admin.loop().execute(() -> admin.refresh(List.of(JOBS, LETTERS), _ -> {}));
  }

  private World machine() {
    return stage.world.node(SimulatedCluster.CLIENTS);
  }

  private ClusterClient client(World world, String name) {
    return new ClusterClient(
        world, world.loops().getFirst(), name, stage.cluster.bootstrap(), 60_000);
  }

  ApiMessage call(ApiMessage request) {
    return send(admin, request).get();
  }

  private Supplier<ApiMessage> send(ClusterClient client, ApiMessage request) {
    List<ApiMessage> responses = new ArrayList<>();
    client
        .loop()
        .execute(() -> client.toAny(ApiKeys.forId(request.apiKey()), request, responses::add));
    return () -> {
      stage.await("a response to " + request, () -> !responses.isEmpty());
      return responses.getFirst();
    };
  }

  void pass(int seconds) {
    stage.world.runFor(seconds * SteadyCluster.SECOND);
  }

  long nanos() {
    return machine().clock().nanos();
  }

  void restart() {
    stage.cluster.nodes().getFirst().kill();
    stage.cluster.startAll();
    pass(1);
    stage.await("the node", stage.cluster::isWhole);
    refreshMetadata();
    pass(1);
  }

  void reset(long offset) {
    var request = ShareRequests.reset(GROUP, new TopicPartition(JOBS, 0), offset);
    assertThat(((AlterShareGroupOffsetsResponseData) call(request)).errorCode()).isZero();
  }

  Errors configureGroup(String setting) {
    return Requests.error(call(ShareRequests.configure(ConfigResource.Type.GROUP, GROUP, setting)));
  }

  String health() {
    BlockingClient broker = this::call;
    return broker.read(HealthReport.OPERATION, new Operation.NoParameters()).toString();
  }

  /// Empty if the group has no failed, expiring or deleted records.
  List<ShareRetention> retention() {
    BlockingClient broker = this::call;
    return broker
        .read(ShareRetention.OPERATION, new SharePartitionStatus.Request(List.of(GROUP)))
        .brokers()
        .get(1);
  }

  /// Returns the plan.
  List<ShareRetry.Partition> retry(boolean discard) {
    BlockingClient broker = this::call;
    var request = new ShareRetry.Request(GROUP, List.of(), discard);
    ShareRetry plan = broker.read(ShareRetry.OPERATION, request);
    broker.apply(ShareRetry.OPERATION, "retry-" + machine().clock().nanos(), request);
    return plan.partitions();
  }

  /// Writes a start offset as a leader does that has loaded the state after this many retries.
  Errors writeStateOfGeneration(int generation, long startOffset) {
    var key = SharePartitionKey.getInstance(GROUP, admin.topicId(JOBS), 0);
    var stored = (ReadShareGroupStateResponseData) call(StateMessages.read(key, 0));
    var state =
        new WriteShareGroupStateRequestData.PartitionData()
            .setStateEpoch(stored.results().getFirst().partitions().getFirst().stateEpoch())
            .setStartOffset(startOffset);
    new FailedRecords(generation, 0, List.of()).addTo(state);
    var response = (WriteShareGroupStateResponseData) call(StateMessages.write(key, state));
    return Errors.forCode(response.results().getFirst().partitions().getFirst().errorCode());
  }

  void configureJobs(String setting) {
    call(ShareRequests.configure(ConfigResource.Type.TOPIC, JOBS, setting));
  }

  void configureLetters(String setting) {
    call(ShareRequests.configure(ConfigResource.Type.TOPIC, LETTERS, setting));
  }

  QueueStage produce(int records) {
    return produce(IntStream.range(0, records).mapToObj(i -> "job-" + i).toList(), 0);
  }

  /// Writes one compressed batch, whose timestamps are `aheadMs` in the future.
  QueueStage produce(List<String> values, long aheadMs) {
    return produce(ShareRequests.records(values, machine().clock().wallMs() + aheadMs));
  }

  /// Writes one batch with a record for each key.
  QueueStage produceKeys(List<String> keys) {
    long nowMs = machine().clock().wallMs();
    return produce(
        keys.stream()
            .map(it -> new SimpleRecord(nowMs, Utils.utf8(it), new byte[0]))
            .toArray(SimpleRecord[]::new));
  }

  private QueueStage produce(SimpleRecord[] records) {
    var batch = MemoryRecords.withRecords(Compression.gzip().build(), records);
    call(
        Requests.produce(admin, new TopicPartition(JOBS, 0), batch)
            .setAcks((short) -1)
            .setTimeoutMs(1_000));
    return this;
  }

  long lag() {
    return ShareRequests.lags(
            (DescribeShareGroupOffsetsResponseData) call(ShareRequests.describeOffsets()))
        .getFirst();
  }

  /// The values of the dead letters, after their retries have had time.
  List<String> letters() {
    pass(2);
    var response =
        (FetchResponseData)
            call(
                Requests.fetch(
                    admin,
                    new TopicPartition(LETTERS, 0),
                    0,
                    1 << 20,
                    0,
                    IsolationLevel.READ_UNCOMMITTED));
    List<String> values = new ArrayList<>();
    ((MemoryRecords) response.responses().getFirst().partitions().getFirst().records())
        .records()
        .forEach(it -> values.add(ShareRequests.value(it)));
    return values;
  }

  Member member(String id) {
    return new Member(id);
  }

  /// A share session on its own connection.
  final class Member {
    private final ClientProcess process = new ClientProcess(machine(), ClientSoftware.NEWEST);
    private final ClusterClient client;
    private int epoch;

    Member(String id) {
      client = client(process, id);
    }

    /// Sends a fetch; the result waits for the response.
    Supplier<ShareFetchResponseData> start(Consumer<ShareFetchRequestData> customize) {
      var request = ShareRequests.fetch(client.name(), epoch++, admin.topicId(JOBS), 0, 1_000);
      customize.accept(request);
      Supplier<ApiMessage> response = send(client, request);
      return () -> (ShareFetchResponseData) response.get();
    }

    List<Long> fetch(int maxRecords) {
      return offsets(start(it -> it.setMaxRecords(maxRecords)).get());
    }

    void acknowledge(AcknowledgeType type, long... offsets) {
      var response =
          start(request ->
                  LongStream.of(offsets)
                      .forEach(offset ->
                          ShareRequests.acknowledge(request.setMaxRecords(0), 0, offset, type)))
              .get();
      assertThat(ShareRequests.partitions(response))
          .singleElement()
          .matches(it -> it.acknowledgeErrorCode() == 0);
    }

    void crash() {
      client.loop().execute(process::kill);
      pass(1);
    }
  }

  static List<Long> offsets(ShareFetchResponseData response) {
    return ShareRequests.deliveries(response).stream().map(ShareRequests.Delivery::offset).toList();
  }
}
