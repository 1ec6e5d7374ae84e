package io.millrace.benchmark.row;

import io.millrace.benchmark.broker.BrokerCluster;
import io.millrace.benchmark.broker.BrokerUnderTest;
import io.millrace.benchmark.broker.KafkaBroker;
import io.millrace.benchmark.load.ClusterAdmin;
import io.millrace.benchmark.load.JavaClient;
import io.millrace.benchmark.load.LoadException;
import io.millrace.benchmark.load.Topic;
import io.millrace.benchmark.load.Waits;
import io.millrace.benchmark.proc.Meter;
import io.millrace.benchmark.proc.Usage;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// One broker's part in a row, or one run within that. Closing it releases the nodes, topics and
/// clients that it owns, the newest first.
public final class Trial implements AutoCloseable {
  private static final AtomicInteger NAMES = new AtomicInteger();

  private final String row;
  private final BrokerUnderTest product;
  private final Scale scale;
  private final Deque<AutoCloseable> owned = new ArrayDeque<>();
  private @Nullable BrokerCluster cluster;
  private @Nullable ClusterAdmin admin;
  private JavaClient client;
  private boolean ownsNodes;

  /// @param product the shared broker, which is measured unless the row starts nodes of its kind
  public Trial(String row, BrokerUnderTest product, Scale scale) {
    this.row = row;
    this.product = product;
    this.scale = scale;
    client = JavaClient.of(product.address());
  }

  /// A trial on the same nodes, which can be closed earlier.
  public Trial nested() {
    Trial nested = own(new Trial(row, product, scale));
    nested.cluster = cluster;
    nested.client = client;
    nested.admin = admin;
    return nested;
  }

  public <T extends AutoCloseable> T own(T resource) {
    owned.push(resource);
    return resource;
  }

  public void onClose(AutoCloseable action) {
    owned.push(action);
  }

  /// Replaces the shared broker by new nodes, and waits for them.
  public Trial start(Nodes nodes) throws IOException {
    form(nodes).begin();
    admin().awaitNodes(cluster().size());
    onClose(cluster()::requireSound);
    return this;
  }

  /// As [#start], but leaves the start to the caller.
  public BrokerCluster form(Nodes nodes) throws IOException {
    product.stop();
    BrokerCluster formed = nodes.form(this);
    onClose(formed::deleteData);
    own(formed);
    ownsNodes = true;
    use(formed);
    return formed;
  }

  /// Measures these nodes from now on.
  public void use(BrokerCluster nodes) {
    cluster = nodes;
    use(new JavaClient(nodes.clientSettings()));
  }

  /// Connects with these settings from now on.
  public Trial use(JavaClient settings) {
    client = settings;
    admin = null;
    return this;
  }

  public BrokerUnderTest product() {
    return product;
  }

  public boolean isKafka() {
    return product.name().equals(KafkaBroker.NAME);
  }

  public Scale scale() {
    return scale;
  }

  public BrokerCluster cluster() {
    return Objects.requireNonNull(cluster, "the row has no nodes of its own");
  }

  /// The first or only node.
  public BrokerUnderTest node() {
    return cluster == null ? product : cluster.node(1);
  }

  public JavaClient client() {
    return client;
  }

  public ClusterAdmin admin() {
    if (admin == null) {
      admin = own(new ClusterAdmin(client));
    }
    return admin;
  }

  /// Begins every [#newName].
  public String row() {
    return row;
  }

  public String newName() {
    return row + "-" + NAMES.incrementAndGet();
  }

  public Topic topic(int partitions) {
    return topic(partitions, Map.of());
  }

  /// With a replica on every node, and evenly spread leaders.
  public Topic topic(int partitions, Map<String, String> settings) {
    int nodes = cluster == null ? 1 : cluster.size();
    return topic(
        partitions,
        settings,
        i -> IntStream.range(i, i + nodes).mapToObj(n -> n % nodes + 1).toList());
  }

  /// Returns when every leader serves its partition. Earlier, Kafka can reject an idempotent
  /// producer's first batch and accept the second, and the first never succeeds (KAFKA-15591).
  public Topic topic(
      int partitions, Map<String, String> settings, IntFunction<List<Integer>> replicas) {
    var assignment =
        IntStream.range(0, partitions).boxed().collect(Collectors.toMap(i -> i, replicas::apply));
    Map<String, String> all = new HashMap<>(settings);
    boolean isReplicated = replicas.apply(0).size() > 1;
    if (isReplicated) {
      all.put("min.insync.replicas", "2");
    }
    Topic topic = admin().create(new NewTopic(newName(), assignment).configs(all));
    if (!ownsNodes) {
      onClose(topic::delete);
    }
    if (cluster == null) {
      onClose(product::ensureRunning);
    }
    if (isReplicated) {
      topic.awaitInSync();
    }
    topic.endOffsets();
    return topic;
  }

  /// Of the running nodes.
  public List<Long> pids() {
    if (cluster != null) {
      return cluster.pids();
    }
    return product.isRunning() ? List.of(product.pid()) : List.of();
  }

  public Meter meter() {
    return new Meter(this::pids, false);
  }

  /// Lets the nodes come to rest, and then measures them.
  public Usage idleUsage() {
    Waits.sleepSeconds(scale.calmSeconds());
    Meter meter = meter();
    Waits.sleepSeconds(scale.idleSeconds());
    return meter.stop();
  }

  /// Waits until deleted topics are gone, and all data is written back.
  public void settle() throws IOException {
    if (cluster == null) {
      product.settle();
    } else {
      cluster.settle();
    }
  }

  /// Prints progress.
  public void note(String text) {
    System.err.printf("bench: %-13s %-9s %s%n", row, product.name(), text);
  }

  @Override
  public void close() {
    var failure = new AtomicReference<Throwable>();
    while (!owned.isEmpty()) {
      Utils.closeQuietly(owned.pop(), row, failure);
    }
    if (failure.get() != null) {
      throw new LoadException("ending the run failed", failure.get());
    }
  }
}
