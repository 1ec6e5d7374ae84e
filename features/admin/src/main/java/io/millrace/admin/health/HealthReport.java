package io.millrace.admin.health;

import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.Operation;
import io.millrace.admin.api.Operation.NoParameters;
import java.util.List;
import org.apache.kafka.common.TopicPartition;

/// A [Diagnosis] for programs: the response of the `health` operation and of `health --json`.
///
/// @param strictlyHealthy the result of `health --strict`
/// @param unwritable the number of partitions that reject `acks=all`
/// @param unreadable the number of partitions that cannot be read
public record HealthReport(
    boolean healthy,
    boolean strictlyHealthy,
    boolean writable,
    boolean readable,
    int unwritable,
    int unreadable,
    List<Entry> problems,
    List<Diagnosis.Skipped> skipped,
    List<RegionLoss> regionLoss) {

  public static final Operation<NoParameters, HealthReport> OPERATION =
      Operation.status(
          "health", "Runs all health checks.", NoParameters.class, new TypeReference<>() {});

  /// @param severity `error` or `warning`
  public record Entry(
      String severity,
      String kind,
      String text,
      String remedy,
      List<TopicPartition> partitions,
      List<Integer> brokers) {

    static Entry of(Problem problem) {
      return new Entry(
          problem.kind().isError() ? "error" : "warning",
          problem.kind().id(),
          problem.text(),
          problem.remedy(),
          problem.partitions(),
          problem.brokers());
    }
  }

  public static HealthReport of(Diagnosis diagnosis) {
    return new HealthReport(
        diagnosis.healthy(),
        diagnosis.strictlyHealthy(),
        diagnosis.unwritable().isEmpty(),
        diagnosis.unreadable().isEmpty(),
        diagnosis.unwritable().size(),
        diagnosis.unreadable().size(),
        diagnosis.problems().stream().map(Entry::of).toList(),
        diagnosis.skipped(),
        diagnosis.regionLoss());
  }
}
