package io.millrace.console.group;

import io.millrace.admin.client.ClusterClients;
import io.millrace.admin.group.AdminLagReader;
import io.millrace.admin.group.Arrivals.Waiting;
import io.millrace.admin.group.GroupProgress;
import io.millrace.admin.group.GroupSnapshot;
import io.millrace.admin.group.LagSnapshot;
import io.millrace.admin.group.PartitionLag;
import io.millrace.admin.report.ReaderPlace;
import io.millrace.admin.report.SharePartitionStatus;
import io.millrace.admin.topic.LogRange;
import io.millrace.admin.topic.PartitionOffsets;
import io.millrace.console.figures.History;
import io.millrace.console.figures.Kept;
import io.millrace.console.report.Reports;
import io.millrace.peer.Leaders;
import io.millrace.server.NodeView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.ResourceNotFoundException;
import org.jspecify.annotations.Nullable;

/// How far all groups are, shared by all browsers. What is seen of them between two looks tells who
/// stands still. Any thread that may block.
public final class GroupWatch {

  private static final int TIMEOUT_MS = 4_000;

  private record Snapshot(Map<String, GroupView> groups, boolean complete, int omitted) {}

  private final NodeView node;
  private final Reports reports;
  private final ClusterClients clients;
  private final AdminLagReader fallback;
  private final Kept<Snapshot> views;

  private final Map<String, Progress> progress = new HashMap<>();
  private final Map<String, History> histories = new HashMap<>();
  private long lookedMs;

  public GroupWatch(NodeView node, ClusterClients clients, Reports reports) {
    this.node = node;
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
    GroupProgress lag = snapshot.progress().apply(group);
    var seen = new Progress();
    seen.look(nowMs, group, lag.lag());
    return new Judgement(
            nowMs, group, seen, lag, snapshot.arrivalTimes(), Map.of(), Map.of(), Map.of())
        .view(new History());
  }

  int omitted() throws InterruptedException {
    return views.get().omitted();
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
    views.forget();
  }

  /// One at a time: [Kept] sees to it.
  private Snapshot look() throws InterruptedException {
    LagSnapshot snapshot = readLag();
    List<GroupSnapshot> groups = snapshot.groups();
    boolean complete =
        snapshot.complete() && snapshot.unreadable().isEmpty() && hasAllCoordinators();
    Map<Waiting, Long> times = snapshot.arrivalTimes();
    Set<TopicPartition> overdue = overdue(snapshot, times);
    Map<TopicPartition, List<ReaderPlace>> readers = readers(overdue);
    Map<TopicPartition, Long> stable = lastStableOffsets(overdue);
    var windows = windows(groups);
    long nowMs = System.currentTimeMillis();
    List<GroupView> judged = new ArrayList<>();
    var progressOf = snapshot.progress();
    for (GroupSnapshot group : groups) {
      GroupProgress lag = progressOf.apply(group);
      long behind = lag.lag();
      Progress seen = progress.computeIfAbsent(group.id(), _ -> new Progress());
      long before = seen.committed();
      seen.look(nowMs, group, behind);
      History history = histories.computeIfAbsent(group.id(), _ -> new History());
      if (lookedMs > 0 && before >= 0 && lag.isComplete()) {
        double rate = Math.max(0, seen.committed() - before) / ((nowMs - lookedMs) / 1e3);
        history.add(lookedMs, nowMs, rate, behind);
      }
      judged.add(
          new Judgement(
                  nowMs,
                  group,
                  seen,
                  lag,
                  times,
                  readers,
                  stable,
                  windows.getOrDefault(group.id(), Map.of()))
              .view(history));
    }
    judged.sort(Comparator.comparing(GroupView::row, GroupRow.SLOWEST_FIRST));
    Map<String, GroupView> found = LinkedHashMap.newLinkedHashMap(judged.size());
    judged.forEach(view -> found.put(view.row().id(), view));
    progress.keySet().retainAll(found.keySet());
    histories.keySet().retainAll(found.keySet());
    lookedMs = nowMs;
    return new Snapshot(found, complete, snapshot.omittedGroups());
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

  private Map<TopicPartition, Long> lastStableOffsets(Set<TopicPartition> partitions) {
    var options = new ListOffsetsOptions(IsolationLevel.READ_COMMITTED).timeoutMs(TIMEOUT_MS);
    return PartitionOffsets.ask(clients.admin(), partitions, _ -> OffsetSpec.latest(), options)
        .offsets();
  }

  /// Where records have waited for a group with members so long that a reason is due.
  private static Set<TopicPartition> overdue(LagSnapshot snapshot, Map<Waiting, Long> times) {
    long oldMs = System.currentTimeMillis() - Reasons.OLD_MS;
    Set<TopicPartition> overdue = new HashSet<>();
    var progressOf = snapshot.progress();
    for (GroupSnapshot group : snapshot.groups()) {
      if (!group.members().isEmpty()) {
        for (PartitionLag lag : progressOf.apply(group).partitions()) {
          if (lag.committed() != null && times.getOrDefault(lag.next(), Long.MAX_VALUE) <= oldMs) {
            overdue.add(lag.partition());
          }
        }
      }
    }
    return overdue;
  }

  /// Where consumers are in these partitions.
  private Map<TopicPartition, List<ReaderPlace>> readers(Set<TopicPartition> partitions)
      throws InterruptedException {
    List<String> topics = partitions.stream().map(TopicPartition::topic).distinct().toList();
    return topics.isEmpty()
        ? Map.of()
        : reports.readers(topics).values().stream()
            .flatMap(List::stream)
            .collect(Collectors.groupingBy(ReaderPlace::partition));
  }
}
