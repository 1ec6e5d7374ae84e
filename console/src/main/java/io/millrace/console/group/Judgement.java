package io.millrace.console.group;

import io.millrace.admin.report.ReaderPlace;
import io.millrace.console.figures.History;
import io.millrace.console.group.Arrivals.Waiting;
import io.millrace.console.group.Ends.Extent;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// One look at one group.
record Judgement(
    long nowMs,
    GroupFacts group,
    Progress seen,
    Map<TopicPartition, Extent> extents,
    Map<Waiting, Long> times,
    Map<TopicPartition, List<ReaderPlace>> readers,
    Map<TopicPartition, Long> stable) {

  GroupView view(long behind, History history) {
    TopicPartition worst = worst();
    String reason = worst == null ? null : reason(worst);
    TreeSet<String> topics = new TreeSet<>();
    group.committed().keySet().forEach(partition -> topics.add(partition.topic()));
    group.members().forEach(member -> member.reads().forEach(each -> topics.add(each.topic())));
    GroupRow row =
        new GroupRow(
            group.id(),
            group.state().toString(),
            group.kind(),
            List.copyOf(topics),
            String.valueOf(behind),
            worst == null ? Long.valueOf(0) : behindMs(worst),
            reason == null || worst == null ? null : since(worst),
            reason,
            group.members().size());
    return new GroupView(
        row,
        seen.isCatchingUp(),
        history,
        group.members().stream()
            .map(member ->
                new GroupView.Member(
                    member.n(), member.id(), member.client(), member.host(), member.reads().size()))
            .toList(),
        places());
  }

  /// The partition whose next record has waited longest; null where nothing waits.
  private @Nullable TopicPartition worst() {
    TopicPartition worst = null;
    long longestMs = Long.MIN_VALUE;
    for (TopicPartition partition : group.committed().keySet()) {
      long waitedMs = Objects.requireNonNullElse(behindMs(partition), 0L);
      if (lag(partition) > 0 && waitedMs > longestMs) {
        worst = partition;
        longestMs = waitedMs;
      }
    }
    return worst;
  }

  private long committed(TopicPartition partition) {
    return group.committed().getOrDefault(partition, 0L);
  }

  private long lag(TopicPartition partition) {
    return GroupWatch.lag(committed(partition), extents.get(partition));
  }

  private @Nullable Long behindMs(TopicPartition partition) {
    Long arrived =
        times.get(GroupWatch.next(partition, committed(partition), extents.get(partition)));
    return lag(partition) == 0 ? Long.valueOf(0) : arrived == null ? null : nowMs - arrived;
  }

  /// It has stood since its last commit; where nobody saw that, the record has waited at least.
  private @Nullable Long since(TopicPartition partition) {
    long movedMs = seen.commit(partition).movedMs();
    Long waits = behindMs(partition);
    return movedMs > 0 ? Long.valueOf(movedMs) : waits == null ? null : nowMs - waits;
  }

  private @Nullable String reason(TopicPartition partition) {
    Extent extent = extents.get(partition);
    if (extent == null) {
      return null;
    }
    Long waits = behindMs(partition);
    long stands = seen.commit(partition).stoodMs(nowMs);
    // With several readers nobody can tell which of them belongs to this group.
    List<ReaderPlace> places = readers.getOrDefault(partition, List.of());
    ReaderPlace reader = places.size() == 1 ? places.getFirst() : null;
    return Reasons.of(
        new Reasons.Signs(
            partition,
            group.members().size(),
            seen.memberChanges(),
            seen.isFalling(),
            extent.start(),
            committed(partition),
            extent.end(),
            stands,
            waits == null ? 0 : waits,
            reader == null ? -1 : reader.offset(),
            reader == null ? 0 : TimeUnit.NANOSECONDS.toMillis(reader.idleNanos()),
            reader != null
                && reader.withheldNanos() >= 0
                && TimeUnit.NANOSECONDS.toMillis(reader.withheldNanos()) < Reasons.OLD_MS,
            stable.getOrDefault(partition, -1L)));
  }

  private List<GroupView.Place> places() {
    Map<TopicPartition, Integer> readBy = new HashMap<>();
    group.members().forEach(member -> member.reads().forEach(it -> readBy.put(it, member.n())));
    TreeSet<TopicPartition> all =
        new TreeSet<>(
            Comparator.comparing(TopicPartition::topic)
                .thenComparingInt(TopicPartition::partition));
    all.addAll(readBy.keySet());
    all.addAll(group.committed().keySet());
    List<GroupView.Place> places = new ArrayList<>();
    for (TopicPartition each : all) {
      Long committed = group.committed().get(each);
      Extent extent = extents.get(each);
      long movedMs = seen.commit(each).movedMs();
      places.add(
          new GroupView.Place(
              each.topic(),
              each.partition(),
              readBy.get(each),
              committed == null ? null : committed.toString(),
              extent == null ? null : String.valueOf(extent.end()),
              committed == null || extent == null ? null : String.valueOf(lag(each)),
              committed == null ? null : behindMs(each),
              movedMs > 0 ? Long.valueOf(movedMs) : null));
    }
    return places;
  }
}
