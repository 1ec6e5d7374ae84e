package io.millrace.cli.group;

import io.millrace.admin.group.Arrivals.Waiting;
import io.millrace.admin.group.GroupProgress;
import io.millrace.admin.group.PartitionLag;
import io.millrace.admin.text.Durations;
import io.millrace.toolkit.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The output that `group lag` and `group describe` share.
final class LagOutput {
  /// The JSON value of an unknown offset or count.
  private static final long UNKNOWN = -1;

  /// The ages of the oldest unread records. One that is unknown in some partitions is a lower
  /// bound.
  record Ages(Map<Waiting, Long> timestamps, long nowMs) {

    long json(GroupProgress progress) {
      return Objects.requireNonNullElse(progress.delayMs(timestamps, nowMs), UNKNOWN);
    }

    List<Map<String, Object>> partitions(GroupProgress progress) {
      List<Map<String, Object>> rows = new ArrayList<>();
      for (PartitionLag partition : progress.partitions()) {
        rows.add(LagOutput.json(partition));
        rows.getLast().put("age_ms", json(new GroupProgress(List.of(partition))));
      }
      return rows;
    }

    String text(GroupProgress progress) {
      long ageMs = json(progress);
      boolean whole =
          progress.partitions().stream().allMatch(it -> it.delayMs(timestamps, nowMs) != null);
      return ageMs <= 0 ? "" : ", oldest " + Durations.rounded(ageMs) + (whole ? "" : " or more");
    }
  }

  private LagOutput() {}

  static List<Map<String, Object>> json(GroupProgress progress) {
    return progress.partitions().stream().map(LagOutput::json).toList();
  }

  private static Map<String, Object> json(PartitionLag lag) {
    Map<String, Object> json =
        Json.object("topic", lag.partition().topic(), "partition", lag.partition().partition());
    json.put("offset", lag.committed());
    json.put("end_offset", lag.range() == null ? UNKNOWN : lag.range().end());
    json.put("lag", Objects.requireNonNullElse(lag.lag(), UNKNOWN));
    json.put("expired", Objects.requireNonNullElse(lag.expired(), UNKNOWN));
    return json;
  }

  static String total(GroupProgress progress) {
    return "lag " + progress.lag() + (progress.isComplete() ? "" : " or more");
  }

  /// Empty unless records were deleted before the group read them.
  static String expired(@Nullable Long records) {
    return records == null || records == 0 ? "" : ", " + records + " expired unread";
  }
}
