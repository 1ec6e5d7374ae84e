package io.millrace.management.clients;

import io.millrace.admin.group.Arrivals;
import io.millrace.admin.group.GroupRebalances;
import io.millrace.admin.group.GroupSnapshot;
import io.millrace.admin.group.LagSnapshot;
import io.millrace.admin.group.PartitionLag;
import io.millrace.admin.health.Problem;
import io.millrace.admin.health.ProblemKind;
import io.millrace.admin.text.ByteCount;
import io.millrace.admin.text.Counts;
import io.millrace.admin.text.Durations;
import io.millrace.admin.text.ShellCommand;
import io.millrace.admin.topic.LogRange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Finds groups that rebalance without end, are stuck, or will lose records to retention. Share
/// groups have their own checks. Confined to one thread.
public final class GroupHealth {
  private static final String PROBE_TOPIC = "__millrace_probe";
  private static final long STUCK_MS = 120_000;
  private static final long REBALANCING_MS = 60_000;
  private static final int MIN_REBALANCES = 6;
  private static final double RETENTION_SHARE = 0.8;

  private record Position(String group, TopicPartition partition, @Nullable Long offset) {}

  /// A negative value is no limit.
  public record Retention(long ms, long bytes) {
    public static final Retention NONE = new Retention(-1, -1);
  }

  private final Function<String, Retention> retention;

  /// Since when an assigned partition has had unread records at the same committed offset.
  private Map<Position, Long> waitingSinceMs = Map.of();

  /// @param retention by topic
  public GroupHealth(Function<String, Retention> retention) {
    this.retention = retention;
  }

  /// The topics whose sizes [#problems] needs.
  List<String> limitedBySize(LagSnapshot lag) {
    return lag.groups().stream()
        .flatMap(group -> behind(group, lag).stream())
        .map(it -> it.partition().topic())
        .distinct()
        .filter(topic -> retention.apply(topic).bytes > 0)
        .toList();
  }

  /// The age of unread records cannot tell a stuck group from one that catches up, so this compares
  /// successive snapshots.
  public void observe(LagSnapshot lag, long nowMs) {
    Map<Position, Long> waiting = new HashMap<>();
    for (GroupSnapshot group : lag.groups()) {
      Set<TopicPartition> assigned = new HashSet<>();
      group.members().forEach(member -> assigned.addAll(member.assigned()));
      for (PartitionLag partition : behind(group, lag)) {
        if (assigned.contains(partition.partition())) {
          Position position = position(group, partition);
          waiting.put(position, waitingSinceMs.getOrDefault(position, nowMs));
        }
      }
    }
    waitingSinceMs = waiting;
  }

  public List<Problem> problems(
      LagSnapshot lag,
      List<GroupRebalances> rebalances,
      Map<TopicPartition, Long> logBytes,
      long nowMs) {
    observe(lag, nowMs);
    Map<String, GroupRebalances> byGroup = new HashMap<>();
    rebalances.forEach(it -> byGroup.put(it.group(), it));
    Map<Arrivals.Waiting, Long> arrivals = lag.arrivalTimes();
    Map<String, Retention> retentions = new HashMap<>();
    List<Problem> problems = new ArrayList<>();
    for (GroupSnapshot group : lag.groups()) {
      List<PartitionLag> behind = behind(group, lag);
      if (group.type() != GroupType.SHARE
          && byGroup.get(group.id()) instanceof GroupRebalances recent) {
        rebalancing(group, recent, nowMs).ifPresent(problems::add);
      }
      stuck(group, behind, nowMs).ifPresent(problems::add);
      behind.stream()
          .flatMap(it ->
              expiring(
                  group,
                  it,
                  it.delayMs(arrivals, nowMs),
                  unreadBytes(it, logBytes.getOrDefault(it.partition(), 0L)),
                  retentions.computeIfAbsent(it.partition().topic(), retention))
                  .stream())
          .findFirst()
          .ifPresent(problems::add);
    }
    return problems;
  }

  /// Some consumers never commit, and a lag of one can be a transaction marker.
  private static List<PartitionLag> behind(GroupSnapshot group, LagSnapshot lag) {
    return group.type() == GroupType.SHARE
        ? List.of()
        : group.progress(lag.ranges()).partitions().stream()
            .filter(it -> it.committed() != null && it.lag() instanceof Long records && records > 1)
            .filter(it -> !it.partition().topic().equals(PROBE_TOPIC))
            .toList();
  }

  /// Assumes records of equal size.
  private static long unreadBytes(PartitionLag lag, long logBytes) {
    return lag.range() instanceof LogRange range && lag.lag() instanceof Long records
        ? (long) ((double) logBytes * records / Math.max(records, range.end() - range.start()))
        : 0;
  }

  private static Position position(GroupSnapshot group, PartitionLag partition) {
    return new Position(group.id(), partition.partition(), partition.committed());
  }

  private static Optional<Problem> rebalancing(
      GroupSnapshot group, GroupRebalances history, long nowMs) {
    GroupRebalances.Rebalance last = history.recent().getLast();
    boolean endless =
        nowMs - last.timeMs() >= REBALANCING_MS
            ? last.durationMs() == null && group.isRebalancing()
            : history.seriesLength() >= MIN_REBALANCES
                && last.timeMs() - history.seriesStartMs() >= REBALANCING_MS;
    if (!endless) {
      return Optional.empty();
    }
    return Optional.of(
        Problem.of(
                ProblemKind.GROUP_REBALANCING,
                "group %s has not settled for %s (%s)%s"
                    .formatted(
                        group.id(),
                        Durations.rounded(nowMs - history.seriesStartMs()),
                        Counts.of(history.seriesLength(), "rebalance"),
                        last.member().isEmpty()
                            ? ""
                            : ", most recently because of member " + last.member()),
                "fix or stop the member that restarts or hangs. To see the reasons, run: "
                    + describe(group))
            .inGroup(group.id()));
  }

  private Optional<Problem> stuck(GroupSnapshot group, List<PartitionLag> behind, long nowMs) {
    List<TopicPartition> stuck =
        behind.stream()
            .filter(
                it -> nowMs - waitingSinceMs.getOrDefault(position(group, it), nowMs) >= STUCK_MS)
            .map(PartitionLag::partition)
            .toList();
    return group.members().stream()
        .filter(member -> !stuck.isEmpty() && member.assigned().contains(stuck.getFirst()))
        .findFirst()
        .map(member ->
            Problem.of(
                    ProblemKind.GROUP_STUCK,
                    "group %s has unread records, but has committed no progress for over %s"
                        .formatted(group.id(), Durations.rounded(STUCK_MS)),
                    "check or restart its consumer at %s. To see members and offsets, run: %s"
                        .formatted(member.host(), describe(group)))
                .on(stuck)
                .inGroup(group.id()));
  }

  private static Optional<Problem> expiring(
      GroupSnapshot group,
      PartitionLag lag,
      @Nullable Long ageMs,
      long unreadBytes,
      Retention limit) {
    long limitMs = limit.ms;
    Problem problem = null;
    if (lag.expired() instanceof Long lost && lost > 0) {
      // An abandoned group would be reported until its offsets expire.
      if (!group.members().isEmpty() && lag.next() != null) {
        problem =
            Problem.of(
                ProblemKind.GROUP_RECORDS_EXPIRING,
                "group %s has not committed %s that retention or a trim has deleted"
                    .formatted(group.id(), Counts.of(lost, "record")),
                "add consumers, or raise retention.ms and retention.bytes. To see its lag, run: "
                    + describe(group));
      }
    } else if (ageMs != null && limitMs > 0 && ageMs > limitMs * RETENTION_SHARE) {
      problem =
          Problem.of(
              ProblemKind.GROUP_RECORDS_EXPIRING,
              "group %s has unread records that are %s old, and retention deletes them after %s"
                  .formatted(group.id(), Durations.rounded(ageMs), Durations.rounded(limitMs)),
              "start or add consumers. To keep the records longer, run: "
                  + new ShellCommand(
                      "config set",
                      "topic",
                      lag.partition().topic(),
                      "retention.ms=" + limitMs * (2 * ageMs / limitMs + 1)));
    } else if (limit.bytes > 0 && unreadBytes > limit.bytes * RETENTION_SHARE) {
      problem =
          Problem.of(
              ProblemKind.GROUP_RECORDS_EXPIRING,
              "group %s has about %s unread in a partition, and retention keeps %s"
                  .formatted(group.id(), ByteCount.text(unreadBytes), ByteCount.text(limit.bytes)),
              "start or add consumers. To keep more records, run: "
                  + new ShellCommand(
                      "config set",
                      "topic",
                      lag.partition().topic(),
                      "retention.bytes=" + limit.bytes * (2 * unreadBytes / limit.bytes + 1)));
    }
    return Optional.ofNullable(problem)
        .map(it -> it.on(List.of(lag.partition())).inGroup(group.id()));
  }

  private static ShellCommand describe(GroupSnapshot group) {
    return new ShellCommand("group describe", group.id());
  }
}
