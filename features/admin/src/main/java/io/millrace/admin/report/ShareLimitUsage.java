package io.millrace.admin.report;

import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.api.Operation;
import java.util.List;

/// One of a broker's limits on share groups.
///
/// @param limit `sessions`, `session-partitions`, `share-partitions` or `offset-ranges`
public record ShareLimitUsage(String limit, long used, long max) {
  public static final String SESSIONS = "sessions";

  /// A broker reports nothing before its first share request.
  public static final Operation<Operation.NoParameters, ClusterReport<List<ShareLimitUsage>>>
      OPERATION =
          Operation.status(
              "share-limits",
              "Each broker's limits on share groups, and their usage.",
              Operation.NoParameters.class,
              new TypeReference<>() {});

  public boolean reached() {
    return used >= max;
  }
}
