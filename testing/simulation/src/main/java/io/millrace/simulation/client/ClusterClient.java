package io.millrace.simulation.client;

import io.millrace.runtime.EventLoop;
import io.millrace.runtime.World;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// What one client knows of the cluster, and its connections to it. As the real clients, it does
/// not go back to an older leader epoch, whoever tells of it. Lives on one loop.
public final class ClusterClient {

  private static final int NONE = -1;
  private static final long RETRY_NANOS = 50_000_000L;

  private final World world;
  private final EventLoop loop;
  private final String name;
  private final RandomGenerator random;
  private final List<WireClient> bootstrap = new ArrayList<>();
  private final Map<Integer, WireClient> brokers = new TreeMap<>();
  private final Map<Integer, WireClient> coordinators = new TreeMap<>();
  private final Map<String, Uuid> topicIds = new TreeMap<>();
  private final Map<Uuid, String> topicNames = new TreeMap<>();
  private final Map<String, Leader[]> leaders = new TreeMap<>();
  private final int patienceMs;
  private final @Nullable String user;
  private int bootstrapTurn;
  private ExpectedErrors expected = ExpectedErrors.NONE;

  /// A partition's leader as last told.
  private record Leader(int id, int epoch) {}

  /// @param bootstrap `host:port` of some nodes
  public ClusterClient(World world, EventLoop loop, String name, List<String> bootstrap) {
    this(world, loop, name, bootstrap, WireClient.PATIENCE_MS);
  }

  /// @param patienceMs how long a request may go unanswered before its connection counts as dead
  public ClusterClient(
      World world, EventLoop loop, String name, List<String> bootstrap, int patienceMs) {
    this(world, loop, name, bootstrap, patienceMs, null);
  }

  /// A client that signs in ([SignIn]), under its own name.
  ///
  /// @param bootstrap listeners where one has to
  public static ClusterClient signedIn(
      World world, EventLoop loop, String name, List<String> bootstrap) {
    return new ClusterClient(world, loop, name, bootstrap, WireClient.PATIENCE_MS, name);
  }

  private ClusterClient(
      World world,
      EventLoop loop,
      String name,
      List<String> bootstrap,
      int patienceMs,
      @Nullable String user) {
    this.patienceMs = patienceMs;
    this.user = user;
    this.world = world;
    this.loop = loop;
    this.name = name;
    this.random = world.entropy().stream("client " + name);
    this.bootstrapTurn = random.nextInt(bootstrap.size());
    for (String address : bootstrap) {
      int colon = address.lastIndexOf(':');
      this.bootstrap.add(
          wire(address.substring(0, colon), Integer.parseInt(address.substring(colon + 1))));
    }
  }

  private WireClient wire(String host, int port) {
    String known = user == null && port == SignIn.PORT ? SignIn.MEMBER : user;
    return new WireClient(world, loop, name, host, port, patienceMs, known);
  }

  public ClusterClient expecting(ExpectedErrors errors) {
    expected = errors;
    return this;
  }

  public ExpectedErrors expected() {
    return expected;
  }

  public EventLoop loop() {
    return loop;
  }

  public int requestTimeoutMs() {
    return patienceMs;
  }

  public String name() {
    return name;
  }

  public RandomGenerator random() {
    return random;
  }

  /// Runs the step after a backoff of 50 to 100 ms.
  public void later(Runnable step) {
    loop.schedule(RETRY_NANOS + random.nextLong(RETRY_NANOS), step);
  }

  /// Asks some node; the next one at each call, as one may be down.
  public void toAny(ApiKeys api, ApiMessage request, Consumer<@Nullable ApiMessage> onAnswer) {
    any().send(api, request, onAnswer);
  }

  /// The connection to one of the brokers that it began with, each in turn.
  public WireClient any() {
    bootstrapTurn = (bootstrapTurn + 1) % bootstrap.size();
    return bootstrap.get(bootstrapTurn);
  }

  /// The connection to a broker that metadata or a coordinator lookup has named.
  public WireClient broker(int id) {
    WireClient broker = brokers.get(id);
    if (broker == null) {
      throw new IllegalStateException("no metadata has named broker " + id);
    }
    return broker;
  }

  public PartitionCalls at(int broker, TopicPartition partition) {
    return new PartitionCalls(broker(broker), partition);
  }

  /// A second connection to that broker, for what may wait long or must not wait.
  public WireClient coordinator(int id) {
    return coordinators.computeIfAbsent(id, _ -> broker(id).another());
  }

  public boolean knows(int brokerId) {
    return brokers.containsKey(brokerId);
  }

  /// Asks for a topic until all of its partitions have a leader.
  public void awaitTopic(String topic, Runnable then) {
    refresh(
        List.of(topic),
        complete -> {
          if (complete) {
            then.run();
          } else {
            later(() -> awaitTopic(topic, then));
          }
        });
  }

  /// Brings the topics' metadata up to date.
  ///
  /// @param then gets whether all the topics were there, each partition with a leader
  public void refresh(Collection<String> topics, Consumer<Boolean> then) {
    MetadataRequestData request = Requests.metadata(topics);
    toAny(
        ApiKeys.METADATA,
        request,
        answer -> then.accept(answer instanceof MetadataResponseData data && learn(data)));
  }

  private boolean learn(MetadataResponseData data) {
    for (MetadataResponseData.MetadataResponseBroker broker : data.brokers()) {
      learnBroker(broker.nodeId(), broker.host(), broker.port());
    }
    boolean complete = true;
    for (MetadataResponseData.MetadataResponseTopic topic : data.topics()) {
      if (topic.errorCode() == Errors.NONE.code()) {
        complete &= learn(topic);
      } else {
        complete = false;
      }
    }
    return complete;
  }

  public void learnBroker(int id, String host, int port) {
    if (!brokers.containsKey(id)) {
      brokers.put(id, wire(host, port));
    }
  }

  /// A broker has hinted who leads now.
  public void learnLeader(TopicPartition partition, int id, int epoch) {
    Leader[] now = leaders.get(partition.topic());
    if (now != null && now[partition.partition()].epoch() < epoch) {
      now[partition.partition()] = new Leader(id, epoch);
    }
  }

  private boolean learn(MetadataResponseData.MetadataResponseTopic topic) {
    Uuid known = topicIds.put(topic.name(), topic.topicId());
    topicNames.put(topic.topicId(), topic.name());
    if (known != null && !known.equals(topic.topicId())) {
      leaders.remove(topic.name());
    }
    Leader[] now = leaders.get(topic.name());
    if (now == null || now.length < topic.partitions().size()) {
      Leader[] more = new Leader[topic.partitions().size()];
      if (now != null) {
        System.arraycopy(now, 0, more, 0, now.length);
      }
      now = more;
      leaders.put(topic.name(), now);
    }
    boolean complete = true;
    for (MetadataResponseData.MetadataResponsePartition partition : topic.partitions()) {
      Leader before = now[partition.partitionIndex()];
      if (before == null || before.epoch() <= partition.leaderEpoch()) {
        now[partition.partitionIndex()] = new Leader(partition.leaderId(), partition.leaderEpoch());
      }
      complete &= partition.leaderId() >= 0;
    }
    return complete;
  }

  /// The leader's id, or -1 when none is known.
  public int leader(TopicPartition partition) {
    Leader leader = leaderOf(partition);
    return leader == null || !brokers.containsKey(leader.id()) ? NONE : leader.id();
  }

  /// The leader's epoch, or -1.
  public int leaderEpoch(TopicPartition partition) {
    Leader leader = leaderOf(partition);
    return leader == null ? NONE : leader.epoch();
  }

  private @Nullable Leader leaderOf(TopicPartition partition) {
    Leader[] known = leaders.get(partition.topic());
    return known == null || partition.partition() >= known.length
        ? null
        : known[partition.partition()];
  }

  public Uuid topicId(String topic) {
    return topicIds.getOrDefault(topic, Uuid.ZERO_UUID);
  }

  public @Nullable String topicName(Uuid id) {
    return topicNames.get(id);
  }

  public int partitions(String topic) {
    Leader[] known = leaders.get(topic);
    return known == null ? 0 : known.length;
  }
}
