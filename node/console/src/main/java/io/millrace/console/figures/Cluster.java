package io.millrace.console.figures;

import io.millrace.admin.health.Diagnosis;
import io.millrace.admin.health.FeatureCheck;
import io.millrace.admin.health.Observation;
import io.millrace.admin.health.Problem;
import io.millrace.admin.health.QuorumStatus;
import io.millrace.admin.health.QuorumView;
import io.millrace.admin.health.StoredRecords;
import io.millrace.admin.report.TrafficReport;
import io.millrace.console.report.Reports;
import io.millrace.management.HealthService;
import io.millrace.server.NodeView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.image.TopicsImage;
import org.apache.kafka.metadata.BrokerRegistration;

/// Brokers, disks, traffic and quorum, and what is wrong with them. Any thread that may block.
public final class Cluster {

  private final NodeView node;

  private final Kept<QuorumStatus> quorum;
  private final Kept<Map<Integer, Map<String, LogDirDescription>>> disks;
  private final Kept<Observation<List<Problem>>> hot;
  private final Kept<Observation<StoredRecords>> stored;
  private final Kept<Map<String, Observation<FeatureCheck.Result>>> features;
  private final Kept<Diagnosis> whole;

  private final Kept<Traffic> traffic;
  private volatile TopicShapes topics = TopicShapes.of(TopicsImage.EMPTY);

  /// When each problem was seen first; those that are gone are forgotten.
  private final Map<List<Object>, Long> since = new HashMap<>();

  public Cluster(NodeView node, Reports reports) {
    this.node = node;
    HealthService health = node.health();
    this.quorum = new Kept<>(2_000, () -> Reports.await(health.quorum().status(Reports.NODE)));
    this.disks = new Kept<>(5_000, () -> Reports.await(health.disks().directories(Reports.NODE)));
    this.stored = new Kept<>(10_000, () -> Reports.await(health.stored(Reports.NODE)));
    this.hot = new Kept<>(20_000, () -> Reports.await(health.hotPartitions(Reports.NODE)));
    this.features = new Kept<>(5_000, () -> Reports.await(health.features(Reports.NODE)));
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

  /// The unfenced brokers that have not responded to the last request for their traffic.
  public List<Integer> silentBrokers() throws InterruptedException {
    Traffic last = traffic.get();
    return node.image().cluster().brokers().values().stream()
        .filter(it -> !it.fenced() && !last.hasReported(it.id()))
        .map(BrokerRegistration::id)
        .toList();
  }

  public QuorumStatus quorumStatus() throws InterruptedException {
    return quorum.get();
  }

  /// The results of the brokers' health checks, by name.
  public Map<String, Observation<FeatureCheck.Result>> checks() throws InterruptedException {
    return features.get();
  }

  public void prefetchChecks() {
    features.prefetch();
  }

  /// After a change that may have resolved a problem.
  public void forgetChecks() {
    features.forget();
    whole.forget();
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
    return stored.get().known().orElseGet(() -> new StoredRecords(Map.of(), Map.of(), Map.of()));
  }

  /// What is wrong, by the topics that somebody may see.
  public Diagnosis diagnosis(Predicate<String> seen) throws InterruptedException {
    quorum.prefetch();
    hot.prefetch();
    stored.prefetch();
    features.prefetch();
    Diagnosis found = whole.get();
    note(found);
    return topics().byName().stream().allMatch(it -> seen.test(it.name())) ? found : diagnose(seen);
  }

  private Diagnosis diagnose(Predicate<String> seen) throws InterruptedException {
    return node.health()
        .diagnose(
            new HealthService.Inputs(
                quorum.get(), disks.get(), stored.get(), hot.get(), features.get()),
            seen);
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
}
