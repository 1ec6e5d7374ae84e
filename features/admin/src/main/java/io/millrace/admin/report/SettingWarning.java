package io.millrace.admin.report;

import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.api.Operation;
import java.util.List;

/// A setting that exposes data, or lacks its intended effect. The only values that it contains are
/// counts, segment sizes, feature levels, and names of users and groups.
///
/// @param exposure false if the setting lacks its effect
public record SettingWarning(boolean exposure, String text, String remedy) {
  public static final Operation<Operation.NoParameters, ClusterReport<List<SettingWarning>>>
      OPERATION =
          Operation.status(
              "setting-warnings",
              "Each broker's settings that expose data or lack their effect.",
              Operation.NoParameters.class,
              new TypeReference<>() {});
}
