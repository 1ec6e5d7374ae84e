package io.millrace.console.group;

import io.millrace.admin.client.ClusterClients;
import io.millrace.admin.group.AdminLagReader;
import io.millrace.admin.group.GroupProgress;
import io.millrace.admin.group.GroupSnapshot;
import io.millrace.admin.group.LagSnapshot;
import io.millrace.admin.health.ApplicationWarning;
import io.millrace.admin.health.FeatureCheck;
import io.millrace.admin.health.Observation;
import io.millrace.admin.health.Problem;
import io.millrace.admin.report.SharePartitionStatus;
import io.millrace.admin.report.ShareRetention;
import io.millrace.admin.text.Counts;
import io.millrace.admin.topic.LogRange;
import io.millrace.console.call.Coverage;
import io.millrace.console.figures.Cluster;
import io.millrace.console.figures.Kept;
import io.millrace.console.report.Reports;
import io.millrace.peer.Leaders;
import io.millrace.server.NodeView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.ResourceNotFoundException;
import org.jspecify.annotations.Nullable;

/// The lag and the problems of all groups, shared by all browsers. Any thread that may block.
public final class GroupWatch {

  private record Snapshot(
      Map<String, GroupView> groups, boolean complete, int omitted, Coverage reasons) {}

  private final NodeView node;
  private final Reports reports;
  private final ClusterClients clients;
  private final AdminLagReader fallback;
  private final Kept<Snapshot> views;

  private final Cluster cluster;
  private final Map<String, Trend> trends = new HashMap<>();

  public GroupWatch(NodeView node, ClusterClients clients, Reports reports, Cluster cluster) {
    this.node = node;
    this.cluster = cluster;
    this.reports = reports;
    this.views = Kept.ofAllTopics(node, 2_500, this::look);
    this.clients = clients;
    this.fallback = new AdminLagReader(clients::admin);
  }

  /// All groups by name, the slowest first.
  Map<String, GroupView> views() throws InterruptedException {
    return views.get().groups();
  }

  /// Also finds a group that [#views] omits.
  @Nullable GroupView view(String id) throws InterruptedException {
    Snapshot all = views.get();
    if (all.omitted == 0 || all.groups.containsKey(id)) {
      return all.groups.get(id);
    }
    try {
      LagSnapshot named = reports.lag(List.of(id));
      return named.groups().isEmpty() ? null : viewOnce(named.groups().getFirst(), named);
    } catch (ApiException _) {
      return null;
    }
  }

  private static GroupView viewOnce(GroupSnapshot group, LagSnapshot snapshot) {
    long nowMs = System.currentTimeMillis();
    return new GroupViews(nowMs, snapshot.arrivalTimes(), Map.of(), Map.of())
        .of(group, snapshot.progress().apply(group), new Trend());
  }

  /// Whether [#views] has all groups, and their reasons.
  Coverage coverage() throws InterruptedException {
    Snapshot all = views.get();
    Coverage groups =
        all.omitted > 0
            ? Coverage.cut(
                "The list omits " + Counts.of(all.omitted, "group") + ". Active groups come first.")
            : Coverage.failed("Some groups may not be listed: a group coordinator is unavailable.")
                .when(!all.complete);
    return groups.and(all.reasons);
  }

  /// False if groups may be missing.
  boolean isComplete() throws InterruptedException {
    return views.get().complete();
  }

  void prefetch() {
    views.prefetch();
  }

  boolean isThereWithin(Duration patience) throws InterruptedException {
    return views.isThereWithin(patience);
  }

  /// After a change.
  public void forget() {
    cluster.forgetChecks();
    views.forget();
  }

  /// One at a time: [Kept] sees to it.
  private Snapshot look() throws InterruptedException {
    cluster.prefetchChecks();
    LagSnapshot snapshot = readLag();
    List<GroupSnapshot> groups = snapshot.groups();
    boolean complete =
        snapshot.complete() && snapshot.unreadable().isEmpty() && hasAllCoordinators();
    var checks = cluster.checks();
    Map<String, Problem> problems = new HashMap<>();
    checks.values().stream()
        .flatMap(it -> it.known().stream())
        .flatMap(it -> it.problems().stream())
        .forEach(problem -> problem.groups().forEach(id -> problems.putIfAbsent(id, problem)));
    var viewer =
        new GroupViews(
            System.currentTimeMillis(), snapshot.arrivalTimes(), problems, windows(groups));
    List<GroupView> judged = new ArrayList<>();
    var progressOf = snapshot.progress();
    for (GroupSnapshot group : groups) {
      GroupProgress lag = progressOf.apply(group);
      Trend trend = trends.computeIfAbsent(group.id(), _ -> new Trend());
      trend.add(viewer.nowMs(), lag, !group.members().isEmpty());
      judged.add(viewer.of(group, lag, trend));
    }
    judged.sort(Comparator.comparing(GroupView::row, GroupRow.SLOWEST_FIRST));
    Map<String, GroupView> found = LinkedHashMap.newLinkedHashMap(judged.size());
    judged.forEach(view -> found.put(view.row().id(), view));
    trends.keySet().retainAll(found.keySet());
    return new Snapshot(
        found, complete, snapshot.omittedGroups(), reasons(checks.get(ApplicationWarning.CHECK)));
  }

  private static Coverage reasons(@Nullable Observation<FeatureCheck.Result> check) {
    if (!(check instanceof Observation.Known<FeatureCheck.Result>(var result))
        || !result.unchecked().isEmpty()) {
      return Coverage.failed("Some brokers have not checked their groups for progress.");
    }
    boolean atLimit =
        result.problems().stream()
            .filter(it -> !it.groups().isEmpty())
            .collect(
                Collectors.groupingBy(
                    it -> List.of(it.kind(), it.brokers()), Collectors.counting()))
            .containsValue((long) ApplicationWarning.MAX_PER_KIND);
    return Coverage.cut(
            "Further groups may have problems: a broker reports "
                + ApplicationWarning.MAX_PER_KIND
                + " of a kind.")
        .when(atLimit);
  }

  /// The leaders' reports of share groups, by group.
  private Map<String, Map<TopicPartition, SharePartitionStatus>> windows(List<GroupSnapshot> groups)
      throws InterruptedException {
    Map<String, Map<TopicPartition, SharePartitionStatus>> windows = new HashMap<>();
    if (groups.stream().anyMatch(group -> group.type() == GroupType.SHARE)) {
      reports
          .sharePartitions()
          .forEach(
              it -> windows.computeIfAbsent(it.group(), _ -> new HashMap<>()).put(it.id(), it));
    }
    return windows;
  }

  /// Null if a running broker has not reported.
  @Nullable List<ShareRetention> shareRetention(String group) throws InterruptedException {
    try {
      var report = reports.shareRetention(group);
      return report.coversRunningBrokers()
          ? report.brokers().values().stream().flatMap(List::stream).toList()
          : null;
    } catch (ApiException _) {
      return null;
    }
  }

  boolean topicExists(String name) {
    return node.image().topics().getTopic(name) != null;
  }

  private boolean hasAllCoordinators() {
    return !Leaders.coordinators(node.image()).containsValue(Leaders.NONE);
  }

  private LagSnapshot readLag() throws InterruptedException {
    try {
      try {
        return reports.lag(List.of());
      } catch (ResourceNotFoundException _) {
        return fallback.read(
            all -> LogRange.read(clients.admin(), all.stream().filter(this::hasLeader).toList()));
      }
    } catch (ApiException _) {
      // The overview must still open: it reports the brokers that do not respond.
      return LagSnapshot.UNKNOWN;
    }
  }

  private boolean hasLeader(TopicPartition partition) {
    return Leaders.of(node.image(), partition) != Leaders.NONE;
  }
}
