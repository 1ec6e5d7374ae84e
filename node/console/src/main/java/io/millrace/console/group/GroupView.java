package io.millrace.console.group;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.millrace.admin.group.GroupProgress;
import io.millrace.admin.report.KeyOrderStatus;
import io.millrace.admin.report.SharePartitionStatus;
import io.millrace.console.figures.History;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// All that is known of a group.
///
/// @param history records committed a second, and records behind
record GroupView(
    GroupRow row,
    GroupProgress lag,
    History history,
    List<Member> members,
    List<Place> partitions) {

  GroupView redacted(UnaryOperator<String> redact) {
    return row.reason() instanceof String reason
        ? new GroupView(
            row.withReason(
                redact.apply(reason),
                row.remedy() instanceof String remedy ? redact.apply(remedy) : null),
            lag,
            history,
            members,
            partitions)
        : this;
  }

  record Member(int n, String id, String client, String host, int partitions) {

    /// The same, as if there were these places only.
    Member within(List<Place> places) {
      int reads =
          (int) places.stream().filter(it -> it.member() != null && it.member() == n).count();
      return new Member(n, id, client, host, reads);
    }
  }

  /// Where it is in one partition.
  record Place(
      String topic,
      int partition,
      @Nullable Integer member,
      @Nullable String committed,
      @Nullable String end,
      @Nullable String behind,
      @Nullable String expired,
      @Nullable Long behindMs,
      @Nullable Window window) {}

  /// A share group's deliveries in one partition.
  ///
  /// @param holder describes the first unfinished record; null if it has not been delivered
  /// @param order has a key that the visitor may not be allowed to see
  record Window(
      long locked,
      long backoff,
      long redelivered,
      long deadLetters,
      boolean full,
      @Nullable String holder,
      @JsonIgnore @Nullable KeyOrderStatus order) {
    static @Nullable Window of(@Nullable SharePartitionStatus status) {
      return status == null
          ? null
          : new Window(
              status.locked(),
              status.backoff(),
              status.totals().redelivered(),
              status.totals().deadLettered(),
              status.windowFull(),
              status.startDeliveries() > 0 ? status.describeStart() : null,
              status.order());
    }
  }
}
