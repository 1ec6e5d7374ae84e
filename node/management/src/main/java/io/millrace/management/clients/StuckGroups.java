package io.millrace.management.clients;

import io.millrace.admin.group.Arrivals.Waiting;
import io.millrace.admin.group.GroupRebalances;
import io.millrace.admin.group.GroupSnapshot;
import io.millrace.admin.group.PartitionLag;
import io.millrace.admin.health.Problem;
import io.millrace.admin.health.ProblemKind;
import io.millrace.admin.text.Durations;
import io.millrace.admin.topic.LogRange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Finds groups for which a record waits without progress. The age of that record cannot tell a
/// stuck group from one that catches up, so this compares successive measurements.
///
/// ```
///  unknown  --it has members-->                                   active
///  active   --the last member leaves without a final commit-->    departed
///  active   --the last member leaves normally-->                  unknown
///  departed --a member joins-->                                   active
///  departed --the warning has expired-->                          unknown
/// ```
///
/// So a job that has finished is never reported, and neither is a group that was empty before this
/// broker coordinated it.
final class StuckGroups {
  static final long STUCK_MS = 120_000;

  /// How long a member without a first commit is reported. A hung consumer leaves after
  /// `max.poll.interval.ms`, and this is twice its default, so one that stays is still polling.
  private static final long FIRST_COMMIT_MS = Duration.ofMinutes(10).toMillis();

  /// How long a warning lasts after a departure that may be normal, such as that of a job that
  /// exits a while after its last commit.
  private static final long UNCERTAIN_MS = Duration.ofHours(1).toMillis();

  /// How long a warning lasts after a consumer has hung and left.
  private static final long CERTAIN_MS = Duration.ofDays(1).toMillis();

  /// A consumer that closes leaves within this time after its last commit.
  private static final long CLOSING_MS = 2_000;

  /// An older rebalance is not the departure that a measurement has just found.
  private static final long RECENT_MS = 60_000;

  /// Since when a partition's next record has been waiting.
  ///
  /// @param lag at the last measurement
  /// @param hasGrown whether records were appended while nothing was committed
  private record Wait(PartitionLag lag, long sinceMs, boolean hasGrown) {
    static Wait of(@Nullable Wait before, PartitionLag now, long nowMs) {
      if (before == null
          || !Objects.equals(before.lag.committed(), now.committed())
          || !(Objects.equals(before.lag.next(), now.next()) || before.isDeletedIn(now))
          || !Objects.equals(before.lag.blockingProducer(), now.blockingProducer())) {
        return new Wait(now, nowMs, false);
      }
      return now.committed() == null && !before.hasGrown && end(now) > end(before.lag)
          ? new Wait(now, nowMs, true)
          : new Wait(now, before.sinceMs, before.hasGrown);
    }

    /// Retention is no progress. Otherwise each deleted segment would begin a new wait.
    private boolean isDeletedIn(PartitionLag now) {
      return lag.next() instanceof Waiting next
          && now.range() instanceof LogRange range
          && next.offset() < range.start();
    }

    private static long end(PartitionLag lag) {
      return Objects.requireNonNull(lag.range()).end();
    }
  }

  /// @param timedOut whether the client said that it exceeded `max.poll.interval.ms`
  private record Departure(long timeMs, long expiryMs, boolean timedOut) {}

  /// @param assigned to its members, or to the last ones
  private record Watch(
      Set<TopicPartition> assigned,
      Map<TopicPartition, Wait> waits,
      @Nullable Departure departure) {}

  private final Map<String, Watch> watches = new HashMap<>();

  void retainAll(Set<String> groups) {
    watches.keySet().retainAll(groups);
  }

  void observe(GroupFacts facts, long nowMs) {
    watches.compute(facts.id(), (_, before) -> next(before, facts, nowMs));
  }

  private static @Nullable Watch next(@Nullable Watch before, GroupFacts facts, long nowMs) {
    GroupSnapshot group = facts.group();
    if (!group.members().isEmpty()) {
      Set<TopicPartition> assigned = new HashSet<>();
      group.members().forEach(member -> assigned.addAll(member.assigned()));
      if (before != null && group.isRebalancing()) {
        assigned.addAll(before.assigned);
      }
      return new Watch(
          assigned, waits(facts, assigned, before == null ? Map.of() : before.waits, nowMs), null);
    }
    if (before == null) {
      return null;
    }
    Departure departure =
        before.departure == null ? departure(before, facts, nowMs) : before.departure;
    if (departure == null || nowMs >= departure.expiryMs) {
      return null;
    }
    // Records that arrive after a departure say nothing about its cause.
    Map<TopicPartition, Wait> waits =
        before.departure == null || departure.timedOut
            ? waits(facts, before.assigned, before.waits, nowMs)
            : new LinkedHashMap<>();
    // Without a member or a commit, a partition is not measured any more.
    before.waits.forEach((partition, wait) -> {
      Long committed = group.committed().get(partition);
      if (Objects.equals(wait.lag.committed(), committed)
          && (committed != null || departure.timeMs - wait.sinceMs >= CLOSING_MS)) {
        waits.putIfAbsent(partition, wait);
      }
    });
    waits.values().removeIf(it -> it.lag.blockingProducer() != null);
    return new Watch(before.assigned, waits, departure);
  }

  private static Map<TopicPartition, Wait> waits(
      GroupFacts facts,
      Set<TopicPartition> assigned,
      Map<TopicPartition, Wait> before,
      long nowMs) {
    Map<TopicPartition, Wait> waits = new LinkedHashMap<>();
    for (PartitionLag lag : facts.behind()) {
      if (assigned.contains(lag.partition()) && lag.hasUnreadRecord()) {
        waits.put(lag.partition(), Wait.of(before.get(lag.partition()), lag, nowMs));
      }
    }
    return waits;
  }

  /// Null if the last member has left normally. Only Java's classic consumer gives its reason.
  private static @Nullable Departure departure(Watch before, GroupFacts facts, long nowMs) {
    GroupRebalances.Rebalance last =
        facts.rebalances() == null ? null : facts.rebalances().recent().getLast();
    if (last != null && nowMs - last.timeMs() >= RECENT_MS) {
      last = null;
    }
    long timeMs = last != null ? last.timeMs() : nowMs;
    String reason = last != null ? last.reason() : "";
    if (reason.contains("poll timeout has expired")) {
      return new Departure(timeMs, timeMs + CERTAIN_MS, true);
    }
    if (reason.contains("consumer is being closed")
        || reason.contains("consumer unsubscribed")
        || timeMs - facts.lastCommitMs() < CLOSING_MS) {
      return null;
    }
    boolean wasStuck =
        before.waits.values().stream()
            .anyMatch(it -> it.lag.committed() != null && timeMs - it.sinceMs >= STUCK_MS);
    return new Departure(timeMs, timeMs + (wasStuck ? CERTAIN_MS : UNCERTAIN_MS), false);
  }

  /// The topics for which [#problems] needs [LeaderReports].
  Stream<String> topics(String group, long nowMs) {
    return watches.get(group) instanceof Watch watch
        ? watch.waits.values().stream()
            .filter(it -> it.lag.committed() == null && nowMs - it.sinceMs < UNCERTAIN_MS)
            .map(it -> it.lag.partition().topic())
        : Stream.empty();
  }

  /// Follows [#observe].
  List<Problem> problems(GroupFacts facts, LeaderReports leaders, long nowMs) {
    if (!(watches.get(facts.id()) instanceof Watch watch) || watch.waits.isEmpty()) {
      return List.of();
    }
    Map<TopicPartition, GroupSnapshot.Member> owners = new HashMap<>();
    facts.group().members().forEach(it -> it.assigned().forEach(id -> owners.put(id, it)));
    Set<String> committedTopics =
        facts.group().committed().keySet().stream()
            .map(TopicPartition::topic)
            .collect(Collectors.toSet());
    // A consumer may read without ever committing, or start at the end of a quiet partition.
    Predicate<Wait> owesFirstCommit =
        wait -> {
          TopicPartition id = wait.lag.partition();
          return (watch.departure != null || nowMs - wait.sinceMs < FIRST_COMMIT_MS)
              && !(owners.get(id) instanceof GroupSnapshot.Member owner
                  && leaders.isFetching(owner, id))
              && (committedTopics.isEmpty()
                  ? wait.hasGrown || !leaders.unfetched().contains(id)
                  : wait.hasGrown && committedTopics.contains(id.topic()));
        };
    List<TopicPartition> stuck = new ArrayList<>();
    Map<Long, List<TopicPartition>> blocked = new LinkedHashMap<>();
    watch.waits.forEach((partition, wait) -> {
      if (nowMs - wait.sinceMs < STUCK_MS) {
        return;
      }
      if (wait.lag.blockingProducer() instanceof Long producer) {
        blocked.computeIfAbsent(producer, _ -> new ArrayList<>()).add(partition);
      } else if (wait.lag.committed() != null || owesFirstCommit.test(wait)) {
        stuck.add(partition);
      }
    });
    List<Problem> problems = new ArrayList<>();
    if (!stuck.isEmpty()) {
      problems.add(stuck(facts, watch.departure, owners.get(stuck.getFirst()), nowMs).on(stuck));
    }
    blocked.forEach(
        (producer, partitions) -> problems.add(blocked(facts, producer).on(partitions)));
    return problems;
  }

  private static Problem stuck(
      GroupFacts facts,
      @Nullable Departure departure,
      GroupSnapshot.@Nullable Member owner,
      long nowMs) {
    if (departure != null) {
      return Problem.of(
              ProblemKind.GROUP_STUCK,
              "group %s has unread records, and its last member stopped committing and left %s ago"
                  .formatted(facts.id(), Durations.rounded(nowMs - departure.timeMs)),
              "check or restart its consumers. To see why the member left, run: "
                  + facts.describe())
          .inGroup(facts.id());
    }
    return Problem.of(
            ProblemKind.GROUP_STUCK,
            "group %s has unread records, but has committed %s for over %s"
                .formatted(
                    facts.id(),
                    facts.group().committed().isEmpty() ? "nothing" : "no progress",
                    Durations.rounded(STUCK_MS)),
            "check or restart its consumer%s. To see members and offsets, run: %s"
                .formatted(owner == null ? "s" : " at " + owner.host(), facts.describe()))
        .inGroup(facts.id());
  }

  private static Problem blocked(GroupFacts facts, long producer) {
    return Problem.of(
            ProblemKind.GROUP_BLOCKED,
            "group %s has waited for over %s for an open transaction of producer %s"
                .formatted(facts.id(), Durations.rounded(STUCK_MS), producer),
            "that producer must commit or abort. To see its transaction, run: millrace txn list")
        .inGroup(facts.id());
  }
}
