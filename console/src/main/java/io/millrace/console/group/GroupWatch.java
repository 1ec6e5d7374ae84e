package io.millrace.console.group;

import io.millrace.admin.client.ClusterClients;
import io.millrace.admin.report.CoordinatedGroup;
import io.millrace.admin.report.LedPartition;
import io.millrace.admin.report.ReaderPlace;
import io.millrace.console.figures.History;
import io.millrace.console.figures.Kept;
import io.millrace.console.group.Arrivals.Waiting;
import io.millrace.console.group.Ends.Extent;
import io.millrace.console.report.Reports;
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
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// How far all groups are, shared by all browsers. What is seen of them between two looks tells who
/// stands still. Any thread that may block.
public final class GroupWatch {

  /// So many records are dated anew in one look.
  private static final int DATED = 500;

  private final NodeView node;
  private final Reports reports;
  private final GroupQuestions questions;
  private final Ends ends;
  private final Arrivals arrivals = new Arrivals();
  private final Kept<Map<String, GroupView>> views;

  private final Map<String, Progress> progress = new HashMap<>();
  private final Map<String, History> histories = new HashMap<>();
  private long lookedMs;

  public GroupWatch(NodeView node, ClusterClients clients, Reports reports) {
    this.node = node;
    this.reports = reports;
    this.views = Kept.ofAllTopics(node, 2_500, this::look);
    this.questions = new GroupQuestions(clients);
    this.ends = new Ends(node, clients);
  }

  /// All groups by name, the slowest first.
  Map<String, GroupView> views() throws InterruptedException {
    return views.get();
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
  private Map<String, GroupView> look() throws InterruptedException {
    List<GroupFacts> groups = groups();
    Set<TopicPartition> partitions = new HashSet<>();
    groups.forEach(group -> partitions.addAll(group.committed().keySet()));
    Map<TopicPartition, Extent> extents = extents(partitions);
    Map<Waiting, Long> times =
        arrivals.of(arrivals.choose(waiting(groups, extents), DATED), ends.times());
    Set<TopicPartition> overdue = overdue(groups, times);
    Map<TopicPartition, List<ReaderPlace>> readers = readers(overdue);
    Map<TopicPartition, Long> stable = ends.stable(overdue);
    long nowMs = System.currentTimeMillis();
    List<GroupView> judged = new ArrayList<>();
    for (GroupFacts group : groups) {
      long behind = behind(group, extents);
      Progress seen = progress.computeIfAbsent(group.id(), _ -> new Progress());
      long before = seen.committed();
      seen.look(nowMs, group, behind);
      History history = histories.computeIfAbsent(group.id(), _ -> new History());
      if (lookedMs > 0 && before >= 0) {
        double rate = Math.max(0, seen.committed() - before) / ((nowMs - lookedMs) / 1e3);
        history.add(lookedMs, nowMs, rate, behind);
      }
      judged.add(
          new Judgement(nowMs, group, seen, extents, times, readers, stable).view(behind, history));
    }
    judged.sort(Comparator.comparing(GroupView::row, GroupRow.SLOWEST_FIRST));
    Map<String, GroupView> found = LinkedHashMap.newLinkedHashMap(judged.size());
    judged.forEach(view -> found.put(view.row().id(), view));
    progress.keySet().retainAll(found.keySet());
    histories.keySet().retainAll(found.keySet());
    lookedMs = nowMs;
    return found;
  }

  /// One report of each coordinator. A broker of an older version gives none.
  private List<GroupFacts> groups() throws InterruptedException {
    Map<Integer, List<CoordinatedGroup>> told = reports.groups();
    if (node.image().cluster().brokers().values().stream()
        .anyMatch(broker -> !broker.fenced() && !told.containsKey(broker.id()))) {
      return questions.all();
    }
    // Two brokers may tell of a group whose coordinator is just moving.
    Map<String, CoordinatedGroup> byId = new HashMap<>();
    told.values().forEach(groups -> groups.forEach(group -> byId.put(group.id(), group)));
    return questions.complete(byId);
  }

  /// One report of each leader, which keeps its connections' loops free. ListOffsets finds the
  /// rest.
  private Map<TopicPartition, Extent> extents(Set<TopicPartition> partitions)
      throws InterruptedException {
    Map<TopicPartition, Extent> found = new HashMap<>();
    List<String> topics = partitions.stream().map(TopicPartition::topic).distinct().toList();
    for (List<LedPartition> led : reports.partitions(topics).values()) {
      led.forEach(it -> found.put(it.id(), new Extent(it.start(), it.end())));
    }
    found.putAll(ends.extents(partitions.stream().filter(it -> !found.containsKey(it)).toList()));
    return found;
  }

  private static long behind(GroupFacts group, Map<TopicPartition, Extent> extents) {
    long behind = 0;
    for (Map.Entry<TopicPartition, Long> each : group.committed().entrySet()) {
      behind += lag(each.getValue(), extents.get(each.getKey()));
    }
    return behind;
  }

  static long lag(long committed, @Nullable Extent extent) {
    return extent == null ? 0 : Math.max(0, extent.end() - Math.max(committed, extent.start()));
  }

  /// The record that a group would get next: the log's first, where its commit is deleted.
  static Waiting next(TopicPartition partition, long committed, @Nullable Extent extent) {
    return new Waiting(partition, extent == null ? committed : Math.max(committed, extent.start()));
  }

  /// Those of the largest lags first.
  private static List<Waiting> waiting(
      List<GroupFacts> groups, Map<TopicPartition, Extent> extents) {
    record Lag(Waiting next, long records) {}
    List<Lag> lags = new ArrayList<>();
    for (GroupFacts group : groups) {
      group
          .committed()
          .forEach((partition, offset) -> {
            long records = lag(offset, extents.get(partition));
            if (records > 0) {
              lags.add(new Lag(next(partition, offset, extents.get(partition)), records));
            }
          });
    }
    return lags.stream()
        .sorted(Comparator.comparingLong(Lag::records).reversed())
        .map(Lag::next)
        .distinct()
        .toList();
  }

  /// Where records have waited for a group with members so long that a reason is due.
  private static Set<TopicPartition> overdue(List<GroupFacts> groups, Map<Waiting, Long> times) {
    long oldMs = System.currentTimeMillis() - Reasons.OLD_MS;
    Set<TopicPartition> overdue = new HashSet<>();
    for (GroupFacts group : groups) {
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
