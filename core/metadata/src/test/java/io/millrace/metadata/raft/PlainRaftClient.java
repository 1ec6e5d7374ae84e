package io.millrace.metadata.raft;

import io.millrace.runtime.EventLoop;
import io.millrace.virtual.VirtualNode;
import io.millrace.virtual.VirtualWorld;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.memory.MemoryPool;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.metadata.MetadataRecordSerde;
import org.apache.kafka.raft.Endpoints;
import org.apache.kafka.raft.FileQuorumStateStore;
import org.apache.kafka.raft.KafkaRaftClient;
import org.apache.kafka.raft.MetadataLogConfig;
import org.apache.kafka.raft.NetworkChannel;
import org.apache.kafka.raft.QuorumConfig;
import org.apache.kafka.raft.RaftClients;
import org.apache.kafka.raft.RaftRequest;
import org.apache.kafka.raft.RaftResponse;
import org.apache.kafka.raft.RaftUtil;
import org.apache.kafka.raft.ReplicaKey;
import org.apache.kafka.raft.internals.BlockingMessageQueue;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/// Kafka's Raft client without [RaftHost] and its workarounds. The test polls it, and plays the
/// other nodes. The voters are 1, 2 and 3 until the log says otherwise.
final class PlainRaftClient implements NetworkChannel {

  static final ListenerName LISTENER = ListenerName.normalised("CONTROLLER");

  private final VirtualWorld world = VirtualWorld.builder(1).build();
  private final VirtualNode node = world.node("node");
  private final EventLoop loop = node.dedicatedLoop("raft");
  private final AbstractConfig config =
      new AbstractConfig(
          Utils.mergeConfigs(List.of(QuorumConfig.CONFIG_DEF, MetadataLogConfig.CONFIG_DEF)),
          Map.of(),
          false);
  private final int id;
  private final MetadataLog log;
  private final FileQuorumStateStore electionState;
  private final List<Request> requests = new ArrayList<>();
  private KafkaRaftClient<ApiMessageAndVersion> client;
  private int correlationId;
  private long pollTimeoutMs;

  private record Request(
      RaftRequest.Outbound message, CompletableFuture<RaftResponse.Inbound> response) {}

  /// @param directory for Kafka's own `quorum-state` file
  PlainRaftClient(int id, Path directory) throws IOException {
    this.id = id;
    node.disk().createDirectories(RaftStage.DATA);
    log = MetadataLog.open(node, loop, RaftStage.DATA, new MetadataLogConfig(config));
    electionState = new FileQuorumStateStore(directory.resolve("quorum-state").toFile());
    restart();
  }

  /// Replaces the client, and keeps its log and election state.
  void restart() {
    requests.clear();
    Time time = KafkaTime.wall(node.clock());
    var queue =
        new BlockingMessageQueue() {
          @Override
          public Optional<QueueEntry> poll(long timeoutMs) {
            pollTimeoutMs = timeoutMs;
            return super.poll(0);
          }
        };
    client =
        RaftClients.create(
            id,
            key(id).directoryId().orElseThrow(),
            new MetadataRecordSerde(),
            this,
            queue,
            log,
            MemoryPool.NONE,
            time,
            new Expirations(loop),
            500,
            true,
            RaftStage.CLUSTER,
            List.of(),
            endpoints(id),
            new LogContext(),
            new Random(1),
            new QuorumConfig(config));
    var voters = new TreeMap<>(Map.of(1, address(1), 2, address(2), 3, address(3)));
    client.initialize(voters, electionState, new Metrics(time), _ -> {});
    poll();
  }

  KafkaRaftClient<ApiMessageAndVersion> client() {
    return client;
  }

  /// Returns the time for which the client would have waited for a message.
  long poll() {
    client.poll();
    return pollTimeoutMs;
  }

  void advance(long ms) {
    world.runFor(ms * 1_000_000);
    poll();
  }

  void receive(ApiMessage request) {
    client.handle(
        new RaftRequest.Inbound(LISTENER, 0, request.highestSupportedVersion(), request, 0));
    poll();
    poll();
  }

  void beginEpoch(int leader, int epoch) {
    receive(
        RaftUtil.singletonBeginQuorumEpochRequest(
            MetadataLog.PARTITION, RaftStage.CLUSTER, epoch, leader, endpoints(leader), key(id)));
  }

  int requestCount() {
    return requests.size();
  }

  ApiMessage lastRequest() {
    return requests.getLast().message.data();
  }

  /// Responds to the last request.
  void respond(ApiMessage response) {
    Request request = requests.getLast();
    request.response.complete(
        new RaftResponse.Inbound(
            request.message.correlationId(), response, request.message.destination()));
    poll();
    poll();
  }

  /// @param leader -1 for none
  void respondToFetch(int leader, int epoch, Consumer<PartitionData> content) {
    respond(
        RaftUtil.singletonFetchResponse(
            LISTENER,
            ApiKeys.FETCH.latestVersion(),
            MetadataLog.PARTITION,
            Uuid.METADATA_TOPIC_ID,
            Errors.NONE,
            leader,
            leader < 0 ? Endpoints.empty() : endpoints(leader),
            partition -> {
              partition.currentLeader().setLeaderId(leader).setLeaderEpoch(epoch);
              content.accept(partition.setRecords(MemoryRecords.EMPTY).setHighWatermark(-1));
            }));
  }

  static ReplicaKey key(int id) {
    return ReplicaKey.of(id, new Uuid(77, id));
  }

  static Endpoints endpoints(int id) {
    return Endpoints.fromInetSocketAddresses(Map.of(LISTENER, address(id)));
  }

  private static InetSocketAddress address(int id) {
    return InetSocketAddress.createUnresolved(RaftStage.name(id), RaftStage.PORT);
  }

  @Override
  public int newCorrelationId() {
    return correlationId++;
  }

  @Override
  public CompletionStage<RaftResponse.Inbound> send(RaftRequest.Outbound request) {
    requests.add(new Request(request, new CompletableFuture<>()));
    return requests.getLast().response;
  }

  @Override
  public ListenerName listenerName() {
    return LISTENER;
  }

  @Override
  public void close() {}
}
