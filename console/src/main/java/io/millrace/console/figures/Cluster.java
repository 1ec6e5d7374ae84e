package io.millrace.console.figures;

import io.millrace.admin.health.Diagnosis;
import io.millrace.admin.health.HealthSnapshot;
import io.millrace.admin.health.Observation;
import io.millrace.admin.health.Observations;
import io.millrace.admin.health.Problem;
import io.millrace.admin.health.QuorumStatus;
import io.millrace.admin.health.QuorumView;
import io.millrace.admin.health.StoredRecords;
import io.millrace.console.access.NodeClients;
import io.millrace.console.report.Reports;
import io.millrace.console.report.TrafficReport;
import io.millrace.server.NodeView;
import io.millrace.server.hot.advice.HotHealth;
import io.millrace.server.hot.advice.HotReport;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeMetadataQuorumOptions;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicsImage;

/// Brokers, disks, traffic and quorum, and what is wrong with them. Any thread that may block.
public final class Cluster {

  private static final int TIMEOUT_MS = 4_000;

  private final NodeView node;
  private final NodeClients clients;
  private final Kept<QuorumStatus> quorum = new Kept<>(2_000, this::askQuorum);
  private final Kept<Map<Integer, Map<String, LogDirDescription>>> disks;
  private final Kept<Observation<List<Problem>>> hot =
      new Kept<>(
          20_000,
          () ->
              Observations.await(HotReport.ofAll(admin(), TIMEOUT_MS))
                  .map(HotHealth::problemsWithoutKeys));
  private final Kept<StoredRecords> stored;
  private final Kept<Diagnosis> whole;

  private final Kept<Traffic> traffic;
  private volatile TopicShapes topics = TopicShapes.of(TopicsImage.EMPTY);

  /// When each problem was seen first; those that are gone are forgotten.
  private final Map<List<Object>, Long> since = new HashMap<>();

  public Cluster(NodeView node, NodeClients clients, Reports reports) {
    this.node = node;
    this.clients = clients;
    this.disks = new Kept<>(5_000, new Disks(clients)::ask);
    this.stored = new Kept<>(10_000, reports::stored);
    this.whole = Kept.ofAllTopics(node, 2_000, () -> diagnose(_ -> true));
    Traffic all = new Traffic();
    this.traffic =
        Kept.ofAllTopics(
            node,
            2_000,
            () -> {
              Map<Integer, TrafficReport> told = reports.traffic();
              all.onReports(System.currentTimeMillis(), told, topics().names());
              return all;
            });
  }

  /// Begins to ask for disks and traffic, which most pages need.
  public void prefetch() {
    disks.prefetch();
    traffic.prefetch();
  }

  /// As the metadata has them now.
  public TopicShapes topics() {
    TopicsImage now = node.image().topics();
    TopicShapes known = topics;
    if (!known.isOf(now)) {
      known = TopicShapes.of(now);
      topics = known;
    }
    return known;
  }

  public Traffic traffic() throws InterruptedException {
    return traffic.get();
  }

  private Admin admin() {
    return clients.admin();
  }

  /// Empty unless an active controller has responded.
  public Optional<QuorumView> quorum() throws InterruptedException {
    return quorum.get().active();
  }

  /// By broker and path, of the brokers that answer.
  public Map<Integer, Map<String, LogDirDescription>> disks() throws InterruptedException {
    return disks.get();
  }

  public StoredRecords stored() throws InterruptedException {
    return stored.get();
  }

  /// What is wrong, by the topics that somebody may see.
  public Diagnosis diagnosis(Predicate<String> seen) throws InterruptedException {
    quorum.prefetch();
    hot.prefetch();
    stored.prefetch();
    Diagnosis found = whole.get();
    note(found);
    return topics().byName().stream().allMatch(it -> seen.test(it.name())) ? found : diagnose(seen);
  }

  private Diagnosis diagnose(Predicate<String> seen) throws InterruptedException {
    MetadataImage image = node.image();
    String listener = node.config().listeners().interBroker().value();
    ImageFacts facts = ImageFacts.of(image.cluster(), topics(), listener, disks.get(), seen);
    return Diagnosis.of(
        new HealthSnapshot(
            facts,
            quorum.get(),
            minInSync(image, facts.topics().keySet()),
            Observation.of(stored.get().restrictedTo(seen)),
            hot.get().map(all -> visible(all, seen))));
  }

  private static List<Problem> visible(List<Problem> problems, Predicate<String> seen) {
    return problems.stream()
        .filter(problem -> problem.partitions().stream().allMatch(it -> seen.test(it.topic())))
        .toList();
  }

  private Map<String, Integer> minInSync(MetadataImage image, Set<String> names) {
    String key = TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG;
    String usual =
        image
            .configs()
            .configProperties(new ConfigResource(ConfigResource.Type.BROKER, ""))
            .getProperty(key, String.valueOf(node.config().values().getInt(key)));
    Map<String, Integer> found = new HashMap<>();
    for (String topic : names) {
      String set =
          image
              .configs()
              .configProperties(new ConfigResource(ConfigResource.Type.TOPIC, topic))
              .getProperty(key, usual);
      found.put(topic, Integer.parseInt(set));
    }
    return found;
  }

  private synchronized void note(Diagnosis now) {
    List<List<Object>> there = now.problems().stream().map(Cluster::identity).toList();
    since.keySet().retainAll(there);
    there.forEach(it -> since.putIfAbsent(it, System.currentTimeMillis()));
  }

  private static List<Object> identity(Problem problem) {
    return List.of(problem.kind(), problem.brokers());
  }

  /// Since when somebody looks at this problem.
  public synchronized Optional<Long> since(Problem problem) {
    return Optional.ofNullable(since.get(identity(problem)));
  }

  private QuorumStatus askQuorum() throws InterruptedException {
    long askedMs = System.currentTimeMillis();
    try {
      QuorumInfo info =
          clients
              .admin()
              .describeMetadataQuorum(new DescribeMetadataQuorumOptions().timeoutMs(TIMEOUT_MS))
              .quorumInfo()
              .get();
      return new QuorumStatus.Active(QuorumView.of(info, askedMs, System.currentTimeMillis()));
    } catch (ExecutionException _) {
      return node.hasLostController()
          ? new QuorumStatus.NoLeader()
          : new QuorumStatus.Unknown("the request to the controller failed or timed out");
    }
  }
}
