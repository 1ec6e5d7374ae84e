package io.millrace.admin.report;

import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.api.Operation;
import java.util.List;

/// A directory of a broker that hangs or is slow.
///
/// @param latencyMs of its calls, or how long one has been waiting
public record ImpairedDisk(String path, Cause cause, long latencyMs) {
  public static final Operation<Operation.NoParameters, ClusterReport<List<ImpairedDisk>>>
      OPERATION =
          Operation.status(
              "impaired-disks",
              "The directories of each broker that hang or are slow.",
              Operation.NoParameters.class,
              new TypeReference<>() {});

  public enum Cause {
    STALLED,
    SLOW_DISK,
    SLOW_PROCESS
  }
}
