package io.millrace.admin.group;

import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.Operation;
import io.millrace.admin.group.Arrivals.Waiting;
import io.millrace.admin.topic.LogRange;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Groups with the facts from which their lag follows. The console, `top`, the metrics and the
/// `lag` operation are views of it.
///
/// @param complete false if groups may be missing
/// @param omittedGroups how many are known to be missing
/// @param unreadable share groups whose offsets are unavailable; they are not among `groups`
/// @param ranges without the partitions whose leader did not respond
/// @param arrivals of the records that the groups read next, where known
/// @param nextRecords of the offsets at which the groups continue, where known
public record LagSnapshot(
    boolean complete,
    int omittedGroups,
    List<GroupSnapshot> groups,
    List<GroupSnapshot> unreadable,
    Map<TopicPartition, LogRange> ranges,
    List<Arrival> arrivals,
    List<NextRecord> nextRecords) {
  public static final LagSnapshot UNKNOWN =
      new LagSnapshot(false, 0, List.of(), List.of(), Map.of());

  /// Fails while the cluster has a broker without it. [AdminLagReader] then takes its place.
  public static final Operation<LagReport.Request, LagSnapshot> OPERATION =
      Operation.status(
          "lag-snapshot",
          "Groups with their members, offsets, log ranges and the arrival times of unread records.",
          LagReport.Request.class,
          new TypeReference<>() {});

  public record Arrival(TopicPartition partition, long offset, long timeMs) {}

  /// Before any lookup of records.
  public LagSnapshot(
      boolean complete,
      int omittedGroups,
      List<GroupSnapshot> groups,
      List<GroupSnapshot> unreadable,
      Map<TopicPartition, LogRange> ranges) {
    this(complete, omittedGroups, groups, unreadable, ranges, List.of(), List.of());
  }

  /// Combines the snapshots of several coordinators. Two may report a group that is moving. Of two
  /// ranges the earlier one is kept, because both have estimated the arrival of its records.
  public static LagSnapshot merge(Collection<LagSnapshot> parts, boolean allCoordinators) {
    Map<String, GroupSnapshot> groups = new TreeMap<>();
    Map<TopicPartition, LogRange> ranges = new LinkedHashMap<>();
    for (LagSnapshot part : parts) {
      part.groups.forEach(group -> groups.put(group.id(), group));
      part.ranges.forEach(
          (id, range) -> ranges.merge(id, range, (a, b) -> a.end() <= b.end() ? a : b));
    }
    return new LagSnapshot(
        allCoordinators && parts.stream().allMatch(LagSnapshot::complete),
        parts.stream().mapToInt(LagSnapshot::omittedGroups).sum(),
        List.copyOf(groups.values()),
        parts.stream().flatMap(part -> part.unreadable.stream()).toList(),
        ranges,
        parts.stream().flatMap(part -> part.arrivals.stream()).toList(),
        parts.stream().flatMap(part -> part.nextRecords.stream()).toList());
  }

  public LagSnapshot restrictedTo(Predicate<String> group, Predicate<TopicPartition> partition) {
    UnaryOperator<List<GroupSnapshot>> restrict =
        all ->
            all.stream()
                .filter(it -> group.test(it.id()))
                .map(it -> it.restrictedTo(partition))
                .toList();
    List<GroupSnapshot> kept = restrict.apply(groups);
    Map<TopicPartition, LogRange> used = new LinkedHashMap<>(ranges);
    used.keySet().retainAll(GroupSnapshot.partitions(kept));
    var bare = new LagSnapshot(complete, omittedGroups, kept, restrict.apply(unreadable), used);
    Set<Waiting> positions = nextRecords.isEmpty() ? Set.of() : bare.positions();
    LagSnapshot restricted =
        bare.withNextRecords(
            nextRecords.stream().filter(it -> positions.contains(it.position())).toList());
    Set<Waiting> unread = restricted.unread();
    return restricted.withArrivals(
        arrivals.stream()
            .filter(it -> unread.contains(new Waiting(it.partition, it.offset)))
            .toList());
  }

  public Map<Waiting, Long> arrivalTimes() {
    Map<Waiting, Long> times = new HashMap<>();
    arrivals.forEach(it -> times.put(new Waiting(it.partition, it.offset), it.timeMs));
    return times;
  }

  /// The lag of each group, with what is known about its next records. Keep the function, which has
  /// an index of them.
  public Function<GroupSnapshot, GroupProgress> progress() {
    if (nextRecords.isEmpty()) {
      return group -> group.progress(ranges);
    }
    Map<Waiting, NextRecord> known = new HashMap<>();
    nextRecords.forEach(it -> known.put(it.position(), it));
    return group -> group.progress(ranges).withNextRecords(known);
  }

  /// The offsets at which groups with lag continue.
  public Set<Waiting> positions() {
    return collect(PartitionLag::position);
  }

  Set<Waiting> unread() {
    return collect(PartitionLag::next);
  }

  private Set<Waiting> collect(Function<PartitionLag, @Nullable Waiting> offset) {
    return groups.stream()
        .map(progress())
        .flatMap(progress -> progress.partitions().stream())
        .map(offset)
        .filter(Objects::nonNull)
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  LagSnapshot withArrivals(List<Arrival> known) {
    return new LagSnapshot(complete, omittedGroups, groups, unreadable, ranges, known, nextRecords);
  }

  public LagSnapshot withNextRecords(List<NextRecord> known) {
    return new LagSnapshot(complete, omittedGroups, groups, unreadable, ranges, arrivals, known);
  }
}
