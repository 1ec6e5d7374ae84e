package io.millrace.admin.report;

import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.api.Operation;
import java.util.List;

/// The scrub of one log directory.
///
/// @param completedMs when the last pass ended; -1 if none has
public record ScrubStatus(
    String directory, boolean online, boolean running, long remainingBytes, long completedMs) {
  public static final Operation<Operation.NoParameters, ClusterReport<List<ScrubStatus>>>
      OPERATION =
          Operation.status(
              "scrub",
              "The progress of the scrub in each log directory.",
              Operation.NoParameters.class,
              new TypeReference<>() {});

  public static final Operation<ScrubTargets, ScrubTargets> START =
      Operation.change(
          "scrub/start",
          "Starts a scrub of all stored batches.",
          ScrubTargets.class,
          new TypeReference<>() {});

  /// @param broker in a request, empty for all running brokers
  public record ScrubTargets(List<Integer> broker) {}
}
