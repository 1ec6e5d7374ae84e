package io.millrace.management.clients;

import io.millrace.admin.group.Arrivals;
import io.millrace.admin.group.GroupRebalances;
import io.millrace.admin.group.GroupSnapshot;
import io.millrace.admin.group.LagSnapshot;
import io.millrace.admin.health.Problem;
import io.millrace.admin.health.ProblemKind;
import io.millrace.admin.text.Counts;
import io.millrace.admin.text.Durations;
import io.millrace.admin.text.ShellCommand;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.GroupType;

/// Finds groups that rebalance without end, are stuck, or lose records to retention. `health`, the
/// console and the alerts all show its results. Share groups have their own checks. Confined to one
/// thread.
public final class GroupHealth {
  private static final String PROBE_TOPIC = "__millrace_probe";
  private static final long REBALANCING_MS = 60_000;
  private static final int MIN_REBALANCES = 6;

  /// A negative value is no limit.
  public record Retention(long ms, long bytes) {
    public static final Retention NONE = new Retention(-1, -1);
  }

  /// Groups at one time.
  ///
  /// @param lastCommitMs by group
  public record Sample(
      LagSnapshot lag,
      List<GroupRebalances> rebalances,
      Map<String, Long> lastCommitMs,
      long timeMs) {

    private List<GroupFacts> groups() {
      Map<String, GroupRebalances> byGroup = new HashMap<>();
      rebalances.forEach(it -> byGroup.put(it.group(), it));
      var progress = lag.progress();
      return lag.groups().stream()
          .filter(group -> group.type() != GroupType.SHARE)
          .map(group ->
              new GroupFacts(
                  group,
                  progress.apply(group).partitions().stream()
                      .filter(it -> it.lag() instanceof Long records && records > 0)
                      .filter(it -> !it.partition().topic().equals(PROBE_TOPIC))
                      .toList(),
                  byGroup.get(group.id()),
                  lastCommitMs.getOrDefault(group.id(), 0L)))
          .toList();
    }
  }

  private final Function<String, Retention> retention;
  private final StuckGroups stuck = new StuckGroups();
  private final ExpiringRecords expiring = new ExpiringRecords();

  /// @param retention by topic
  public GroupHealth(Function<String, Retention> retention) {
    this.retention = retention;
  }

  /// Records the progress of these groups, and keeps that of others.
  public void observe(Sample sample) {
    sample.groups().forEach(group -> observe(group, sample.timeMs));
  }

  /// Records the progress of all groups, and forgets those that are gone.
  private List<GroupFacts> observeAll(Sample all) {
    List<GroupFacts> groups = all.groups();
    Set<String> ids = groups.stream().map(GroupFacts::id).collect(Collectors.toSet());
    stuck.retainAll(ids);
    expiring.retainAll(ids);
    groups.forEach(group -> observe(group, all.timeMs));
    return groups;
  }

  private void observe(GroupFacts group, long nowMs) {
    stuck.observe(group, nowMs);
    expiring.observe(group);
  }

  /// Observes all groups, and returns the topics for which [#problems] needs [LeaderReports].
  List<String> topics(Sample all) {
    Set<String> topics = new LinkedHashSet<>();
    Map<String, Retention> retentions = new HashMap<>();
    for (GroupFacts group : observeAll(all)) {
      stuck.topics(group.id(), all.timeMs).forEach(topics::add);
      group.behind().stream()
          .map(it -> it.partition().topic())
          .filter(topic -> retentions.computeIfAbsent(topic, retention).bytes > 0)
          .forEach(topics::add);
    }
    return List.copyOf(topics);
  }

  /// Observes all groups, and returns their problems.
  public List<Problem> problems(Sample all, LeaderReports leaders) {
    long nowMs = all.timeMs;
    Map<Arrivals.Waiting, Long> arrivals = all.lag.arrivalTimes();
    Map<String, Retention> retentions = new HashMap<>();
    List<Problem> problems = new ArrayList<>();
    for (GroupFacts group : observeAll(all)) {
      if (group.rebalances() instanceof GroupRebalances recent) {
        rebalancing(group.group(), recent, nowMs).ifPresent(problems::add);
      }
      problems.addAll(stuck.problems(group, leaders, nowMs));
      group.behind().stream()
          .map(it ->
              expiring.problem(
                  group,
                  it,
                  it.delayMs(arrivals, nowMs),
                  leaders.logBytes().getOrDefault(it.partition(), 0L),
                  retentions.computeIfAbsent(it.partition().topic(), retention),
                  nowMs))
          .filter(Objects::nonNull)
          .findFirst()
          .ifPresent(problems::add);
    }
    return problems;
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
                    + new ShellCommand("group describe", group.id()))
            .inGroup(group.id()));
  }
}
