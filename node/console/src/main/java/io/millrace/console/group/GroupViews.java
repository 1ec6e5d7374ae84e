package io.millrace.console.group;

import io.millrace.admin.group.Arrivals.Waiting;
import io.millrace.admin.group.GroupProgress;
import io.millrace.admin.group.GroupSnapshot;
import io.millrace.admin.group.PartitionLag;
import io.millrace.admin.health.Problem;
import io.millrace.admin.report.SharePartitionStatus;
import io.millrace.admin.text.Counts;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Builds the views of the groups in one measurement.
///
/// @param times the arrival of unread records
/// @param problems the first that the health checks report, by group
/// @param windows the leaders' reports of share groups, by group
record GroupViews(
    long nowMs,
    Map<Waiting, Long> times,
    Map<String, Problem> problems,
    Map<String, Map<TopicPartition, SharePartitionStatus>> windows) {
  GroupView of(GroupSnapshot group, GroupProgress lag, Trend trend) {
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
        row(group, lag, trend),
        lag,
        trend.history(),
        members,
        lag.partitions().stream()
            .map(it -> place(group.id(), it, owners.get(it.partition())))
            .toList());
  }

  private GroupRow row(GroupSnapshot group, GroupProgress lag, Trend trend) {
    Long delayMs = lag.delayMs(times, nowMs);
    var row =
        new GroupRow(
            group.id(),
            group.state().toString(),
            group.type().toString().toLowerCase(Locale.ROOT),
            lag.topics(),
            String.valueOf(lag.lag()),
            lag.isComplete(),
            String.valueOf(lag.expired()),
            delayMs,
            delayMs == null || delayMs == 0 ? null : Long.valueOf(nowMs - delayMs),
            null,
            null,
            group.members().size());
    if (problems.get(group.id()) instanceof Problem problem) {
      String text = problem.text();
      return row.withReason(
          Character.toUpperCase(text.charAt(0)) + text.substring(1), problem.remedy());
    }
    // This may be a job between its runs, so it is no problem for health and its alerts.
    if (row.members() == 0 && lag.lag() > 0 && trend.growsUnattended(nowMs) && row.isConsumer()) {
      return row.withReason(
          "The group has no members while records arrive",
          "start its consumers, or delete the group if it is no longer used");
    }
    return lag.expired() == 0
        ? row
        : row.withReason(
            Counts.of(lag.expired(), "record")
                + (lag.expired() == 1
                    ? " was deleted before it was read"
                    : " were deleted before they were read"),
            null);
  }

  private GroupView.Place place(String group, PartitionLag it, @Nullable Integer member) {
    return new GroupView.Place(
        it.partition().topic(),
        it.partition().partition(),
        member,
        text(it.committed()),
        it.range() == null ? null : text(it.range().end()),
        text(it.lag()),
        text(it.expired()),
        it.delayMs(times, nowMs),
        GroupView.Window.of(windows.getOrDefault(group, Map.of()).get(it.partition())));
  }

  private static @Nullable String text(@Nullable Long number) {
    return number == null ? null : number.toString();
  }
}
