package io.millrace.console.group;

import io.millrace.admin.client.ClusterClients;
import io.millrace.admin.group.Arrivals;
import io.millrace.admin.group.Arrivals.Waiting;
import io.millrace.admin.group.GroupProgress;
import io.millrace.admin.group.GroupSnapshot;
import io.millrace.admin.report.CoordinatedGroup;
import io.millrace.admin.report.LedPartition;
import io.millrace.admin.report.ReaderPlace;
import io.millrace.admin.report.SharePartitionStatus;
import io.millrace.admin.topic.LogRange;
import io.millrace.admin.topic.PartitionOffsets;
import io.millrace.console.figures.History;
import io.millrace.console.figures.Kept;
import io.millrace.console.report.Reports;
import io.millrace.metadata.peer.Leaders;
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
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.PartitionRegistration;

/// How far all groups are, shared by all browsers. What is seen of them between two looks tells who
/// stands still. Any thread that may block.
public final class GroupWatch {

  private static final int TIMEOUT_MS = 4_000;

  private record Snapshot(Map<String, GroupView> groups, boolean complete) {}

  private final NodeView node;
  private final Reports reports;
  private final ClusterClients clients;
  private final Arrivals arrivals = new Arrivals();
  private final Kept<Snapshot> views;

  private final Map<String, Progress> progress = new HashMap<>();
  private final Map<String, History> histories = new HashMap<>();
  private long lookedMs;

  public GroupWatch(NodeView node, ClusterClients clients, Reports reports) {
    this.node = node;
    this.reports = reports;
    this.views = Kept.ofAllTopics(node, 2_500, this::look);
    this.clients = clients;
  }

  /// All groups by name, the slowest first.
  Map<String, GroupView> views() throws InterruptedException {
    return views.get().groups();
  }

  /// False if groups may be missing because their coordinator is unavailable.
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
    var batches = new GroupBatches(clients.admin());
    List<GroupSnapshot> groups = groups(batches);
    boolean complete = !batches.omittedGroups() && hasAllCoordinators();
    Map<TopicPartition, LogRange> ranges = ranges(GroupSnapshot.partitions(groups));
    List<GroupProgress> lags = groups.stream().map(group -> group.progress(ranges)).toList();
    Map<Waiting, Long> times = arrivals.ofGroups(lags, Arrivals.index(clients.admin(), TIMEOUT_MS));
    Set<TopicPartition> overdue = overdue(groups, times);
    Map<TopicPartition, List<ReaderPlace>> readers = readers(overdue);
    Map<TopicPartition, Long> stable = lastStableOffsets(overdue);
    var windows = windows(groups);
    long nowMs = System.currentTimeMillis();
    List<GroupView> judged = new ArrayList<>();
    for (int i = 0; i < groups.size(); i++) {
      GroupSnapshot group = groups.get(i);
      GroupProgress lag = lags.get(i);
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
    return new Snapshot(found, complete);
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

  /// One report of each coordinator. A broker of an older version gives none.
  private List<GroupSnapshot> groups(GroupBatches batches) throws InterruptedException {
    Map<Integer, List<CoordinatedGroup>> told = reports.groups();
    if (node.image().cluster().brokers().values().stream()
        .anyMatch(broker -> !broker.fenced() && !told.containsKey(broker.id()))) {
      return batches.all();
    }
    // Two brokers may tell of a group whose coordinator is just moving.
    Map<String, CoordinatedGroup> byId = new HashMap<>();
    told.values().forEach(groups -> groups.forEach(group -> byId.put(group.id(), group)));
    return batches.complete(byId.values());
  }

  /// One report of each leader, which keeps its connections' loops free. ListOffsets finds the
  /// rest.
  private Map<TopicPartition, LogRange> ranges(Set<TopicPartition> partitions)
      throws InterruptedException {
    Map<TopicPartition, LogRange> found = new HashMap<>();
    List<String> topics = partitions.stream().map(TopicPartition::topic).distinct().toList();
    for (List<LedPartition> led : reports.partitions(topics).values()) {
      led.forEach(it -> found.put(it.id(), new LogRange(it.start(), it.end())));
    }
    found.putAll(
        LogRange.read(
            clients.admin(),
            partitions.stream().filter(it -> !found.containsKey(it) && hasLeader(it)).toList()));
    return found;
  }

  private boolean hasLeader(TopicPartition partition) {
    TopicImage topic = node.image().topics().getTopic(partition.topic());
    PartitionRegistration state =
        topic == null ? null : topic.partitions().get(partition.partition());
    return state != null && state.hasLeader();
  }

  private Map<TopicPartition, Long> lastStableOffsets(Set<TopicPartition> partitions) {
    var options = new ListOffsetsOptions(IsolationLevel.READ_COMMITTED).timeoutMs(TIMEOUT_MS);
    return PartitionOffsets.ask(clients.admin(), partitions, _ -> OffsetSpec.latest(), options)
        .offsets();
  }

  /// Where records have waited for a group with members so long that a reason is due.
  private static Set<TopicPartition> overdue(List<GroupSnapshot> groups, Map<Waiting, Long> times) {
    long oldMs = System.currentTimeMillis() - Reasons.OLD_MS;
    Set<TopicPartition> overdue = new HashSet<>();
    for (GroupSnapshot group : groups) {
      if (!group.members().isEmpty()) {
        group
            .committed()
            .forEach((partition, offset) -> {
              if (times.getOrDefault(new Waiting(partition, offset), Long.MAX_VALUE) <= oldMs) {
                overdue.add(partition);
              }
            });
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
