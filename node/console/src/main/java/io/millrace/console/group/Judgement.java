package io.millrace.console.group;

import io.millrace.admin.group.Arrivals.Waiting;
import io.millrace.admin.group.GroupProgress;
import io.millrace.admin.group.GroupSnapshot;
import io.millrace.admin.group.PartitionLag;
import io.millrace.admin.health.QueueHealth;
import io.millrace.admin.report.ReaderPlace;
import io.millrace.admin.report.SharePartitionStatus;
import io.millrace.admin.topic.LogRange;
import io.millrace.console.figures.History;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Builds the console's view of one group, including the reason that it is stuck.
record Judgement(
    long nowMs,
    GroupSnapshot group,
    Progress seen,
    GroupProgress lag,
    Map<Waiting, Long> times,
    Map<TopicPartition, List<ReaderPlace>> readers,
    Map<TopicPartition, Long> stable,
    Map<TopicPartition, SharePartitionStatus> windows) {
  GroupView view(History history) {
    PartitionLag worst = worst();
    String reason = worst == null ? null : reason(worst);
    GroupRow row =
        new GroupRow(
            group.id(),
            group.state().toString(),
            group.type().toString().toLowerCase(Locale.ROOT),
            lag.topics(),
            String.valueOf(lag.lag()),
            lag.isComplete(),
            String.valueOf(lag.expired()),
            lag.delayMs(times, nowMs),
            reason == null || worst == null ? null : since(worst),
            reason,
            group.members().size());
    List<GroupView.Member> members = new ArrayList<>();
    Map<TopicPartition, Integer> owners = new HashMap<>();
    for (GroupSnapshot.Member member : group.members()) {
      int n = members.size() + 1;
      members.add(
          new GroupView.Member(
              n,
              member.id(),
              member.client(),
              member.host().replaceFirst("^/", ""),
              member.assigned().size()));
      member.assigned().forEach(partition -> owners.put(partition, n));
    }
    return new GroupView(
        row,
        lag,
        seen.isCatchingUp(),
        history,
        members,
        lag.partitions().stream().map(it -> place(it, owners.get(it.partition()))).toList());
  }

  /// The committed partition with the most expired records, or else with the longest delay.
  private @Nullable PartitionLag worst() {
    return lag.partitions().stream()
        .filter(it -> it.committed() != null && orZero(it.lag()) > 0)
        .max(
            Comparator.comparingLong((PartitionLag it) -> orZero(it.expired()))
                .thenComparingLong(it -> orZero(it.delayMs(times, nowMs))))
        .orElse(null);
  }

  private static long orZero(@Nullable Long value) {
    return value == null ? 0 : value;
  }

  /// The time of the last observed commit, or else of the oldest unread record.
  private @Nullable Long since(PartitionLag partition) {
    long movedMs = seen.commit(partition.partition()).movedMs();
    return movedMs > 0 ? Long.valueOf(movedMs) : times.get(partition.next());
  }

  private @Nullable String reason(PartitionLag worst) {
    if (group.type() == GroupType.SHARE) {
      Optional<String> problem =
          windows.values().stream()
              .flatMap(it -> QueueHealth.problem(it).stream())
              .map(it -> "The " + it.text())
              .findFirst();
      // The other reasons, except for a lack of members, assume records that are read in order.
      if (problem.isPresent() || !group.members().isEmpty()) {
        return problem.orElse(null);
      }
    }
    TopicPartition partition = worst.partition();
    LogRange range = Objects.requireNonNull(worst.range());
    // A fetch does not name its group, so it can be attributed only if there is one reader.
    List<ReaderPlace> places = readers.getOrDefault(partition, List.of());
    ReaderPlace reader = places.size() == 1 ? places.getFirst() : null;
    return Reasons.of(
        new Reasons.Signs(
            partition,
            group.members().size(),
            seen.memberChanges(),
            seen.isFalling(),
            range.start(),
            Objects.requireNonNull(worst.committed()),
            range.end(),
            seen.commit(partition).stoodMs(nowMs),
            orZero(worst.delayMs(times, nowMs)),
            reader == null ? -1 : reader.offset(),
            reader == null ? 0 : TimeUnit.NANOSECONDS.toMillis(reader.idleNanos()),
            reader != null
                && reader.withheldNanos() >= 0
                && TimeUnit.NANOSECONDS.toMillis(reader.withheldNanos()) < Reasons.OLD_MS,
            stable.getOrDefault(partition, -1L),
            worst.blockingProducer()));
  }

  private GroupView.Place place(PartitionLag it, @Nullable Integer member) {
    long movedMs = seen.commit(it.partition()).movedMs();
    return new GroupView.Place(
        it.partition().topic(),
        it.partition().partition(),
        member,
        text(it.committed()),
        it.range() == null ? null : text(it.range().end()),
        text(it.lag()),
        text(it.expired()),
        it.delayMs(times, nowMs),
        movedMs > 0 ? Long.valueOf(movedMs) : null,
        GroupView.Window.of(windows.get(it.partition())));
  }

  private static @Nullable String text(@Nullable Long number) {
    return number == null ? null : number.toString();
  }
}
