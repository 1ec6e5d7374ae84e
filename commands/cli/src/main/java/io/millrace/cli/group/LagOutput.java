package io.millrace.cli.group;

import io.millrace.admin.group.GroupProgress;
import io.millrace.admin.group.PartitionLag;
import io.millrace.toolkit.Json;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The output that `group lag` and `group describe` share.
final class LagOutput {
  /// The JSON value of an unknown offset or count.
  private static final long UNKNOWN = -1;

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
