package io.millrace.simulation.client.hostile;

import io.millrace.fuzz.BatchShapes;
import io.millrace.fuzz.Mutation;
import io.millrace.fuzz.RequestShapes;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.World;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.RestlessClient;
import java.nio.ByteBuffer;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.jspecify.annotations.Nullable;

/// Sends all nodes what no client of good will sends: broken requests, requests that it never
/// finishes, and fetches whose answers it does not read. It names a topic of its own only, so that
/// whatever other clients notice is the nodes' fault. Lives on one loop.
public final class HostileClient extends RestlessClient {

  /// The topic that it names, and nobody else.
  public static final String TOPIC = "bait";

  private static final long EVERY_NANOS = 50_000_000L;

  /// Longer than a well-behaved client waits for anything.
  private static final long HOLDING_NANOS = 8_000_000_000L;

  private static final long LEAVING_NANOS = 500_000_000L;

  /// What an unfinished request announces. Below `socket.request.max.bytes`.
  private static final int ANNOUNCED_BYTES = 90 << 20;

  private static final int MANNERS = 10;

  /// An administrator's decisions, which change the cluster when they are well-formed.
  private static final Set<ApiKeys> LEFT_OUT =
      EnumSet.of(
          ApiKeys.UNREGISTER_BROKER,
          ApiKeys.UNREGISTER_CONTROLLER,
          ApiKeys.ADD_RAFT_VOTER,
          ApiKeys.REMOVE_RAFT_VOTER,
          ApiKeys.UPDATE_FEATURES,
          ApiKeys.CREATE_ACLS,
          ApiKeys.DELETE_ACLS,
          ApiKeys.CREATE_TOPICS,
          ApiKeys.CREATE_PARTITIONS,
          ApiKeys.DELETE_TOPICS,
          ApiKeys.ELECT_LEADERS,
          ApiKeys.ALTER_PARTITION_REASSIGNMENTS);

  private final World world;
  private final EventLoop loop;
  private final ClusterClient cluster;
  private final List<String> nodes;
  private final RandomGenerator random;
  private final List<ApiKeys> apis =
      ApiKeys.brokerApis().stream().filter(api -> !LEFT_OUT.contains(api)).toList();
  private final Mutation mutation;
  private final BatchShapes batches;
  private @Nullable RequestShapes shapes;

  /// @param nodes `host:port` of all of them
  public HostileClient(World world, List<String> nodes) {
    this.world = world;
    this.loop = world.loops().getLast();
    this.cluster = new ClusterClient(world, loop, "hostile", nodes);
    this.nodes = nodes;
    this.random = world.entropy().stream("hostile");
    this.mutation = new Mutation(random);
    this.batches = new BatchShapes(random);
  }

  @Override
  public void start() {
    loop.execute(() -> cluster.awaitTopic(TOPIC, this::begin));
  }

  private void begin() {
    shapes =
        new RequestShapes(
            random, List.of(TOPIC, TOPIC, TOPIC, "missing", ""), List.of(cluster.topicId(TOPIC)));
    loop.execute(this::next);
  }

  private void next() {
    if (isIdle() || shapes == null) {
      return;
    }
    String address = nodes.get(random.nextInt(nodes.size()));
    switch (random.nextInt(MANNERS)) {
      case 0 -> call(address, unfinished(shapes), true, HOLDING_NANOS);
      case 1 -> call(address, framed(request(shapes, ApiKeys.FETCH)), false, HOLDING_NANOS);
      case 2, 3, 4 -> call(address, produce(), true, LEAVING_NANOS);
      default -> {
        byte[] request = request(shapes, apis.get(random.nextInt(apis.size())));
        boolean broken = random.nextBoolean();
        call(address, framed(broken ? mutation.of(request) : request), true, LEAVING_NANOS);
      }
    }
    loop.schedule(EVERY_NANOS, this::next);
  }

  private void call(String address, byte[] bytes, boolean reads, long nanos) {
    new HostileCall(loop, bytes, reads, nanos).begin(world.network(), address);
  }

  private byte[] request(RequestShapes from, ApiKeys api) {
    int versions = api.latestVersion() - api.oldestVersion() + 1;
    short version = (short) (api.oldestVersion() + random.nextInt(versions));
    return from.request(api, version, random.nextInt());
  }

  /// A sound request with a batch that need not be.
  private byte[] produce() {
    ProduceRequestData data = new ProduceRequestData().setAcks((short) 1).setTimeoutMs(1_000);
    data.topicData()
        .add(
            new TopicProduceData()
                .setTopicId(cluster.topicId(TOPIC))
                .setPartitionData(
                    List.of(
                        new PartitionProduceData()
                            .setIndex(random.nextInt(cluster.partitions(TOPIC)))
                            .setRecords(
                                MemoryRecords.readableRecords(ByteBuffer.wrap(batches.batch()))))));
    short version = ApiKeys.PRODUCE.latestVersion();
    RequestHeader header = new RequestHeader(ApiKeys.PRODUCE, version, "hostile", 1);
    ByteBuffer request =
        RequestUtils.serialize(header.data(), header.headerVersion(), data, version);
    byte[] bytes = new byte[request.remaining()];
    request.get(bytes);
    return framed(bytes);
  }

  private byte[] unfinished(RequestShapes from) {
    byte[] begin = request(from, ApiKeys.PRODUCE);
    return ByteBuffer.allocate(4 + begin.length).putInt(ANNOUNCED_BYTES).put(begin).array();
  }

  private static byte[] framed(byte[] request) {
    return ByteBuffer.allocate(4 + request.length).putInt(request.length).put(request).array();
  }

  @Override
  public String toString() {
    return "hostile";
  }
}
