package io.millrace.admin.report;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.api.Operation;
import io.millrace.runtime.budget.BudgetUsage;
import java.util.List;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// A broker's free disk space, and its budgets of client state.
///
/// @param refusingProducers the partitions that this broker leads and that refuse new producers;
///   null from a release that limits all topics together
/// @param trashEvictions the recent items that left the trash early
public record CapacityStatus(
    List<Space> directories,
    long producerStateBytes,
    long producerStateMaxBytes,
    @Nullable List<TopicPartition> refusingProducers,
    int trashEvictions,
    List<BudgetUsage> budgets) {

  public static final Operation<Operation.NoParameters, ClusterReport<CapacityStatus>> OPERATION =
      Operation.status(
          "capacity",
          "Each broker's free disk space, with a forecast, and its budgets of client state.",
          Operation.NoParameters.class,
          new TypeReference<>() {});

  /// @param floorBytes the free space below which producers are refused
  /// @param handover whether other replicas are asked to take over
  /// @param secondsUntilFull -1 unless the floor is expected within a day
  /// @param unwritable the partitions that are led from a full directory
  /// @param unused the files that belong to no open log
  public record Space(
      String path,
      long freeBytes,
      long floorBytes,
      boolean handover,
      boolean full,
      long secondsUntilFull,
      List<TopicPartition> unwritable,
      List<Unused> unused) {

    Space restrictedTo(Predicate<String> topics) {
      return new Space(
          path,
          freeBytes,
          floorBytes,
          handover,
          full,
          secondsUntilFull,
          unwritable.stream().filter(it -> topics.test(it.topic())).toList(),
          unused.stream().map(it -> it.restrictedTo(topics)).toList());
    }
  }

  public record Unused(
      @JsonPropertyDescription(
              "trash, missed_deletion, conflict, unlisted, stray, deleted, future, node or foreign.")
          String kind,
      @Nullable String topic,
      @JsonPropertyDescription("The name of one of the files or folders.") @Nullable String example,
      long bytes) {
    Unused restrictedTo(Predicate<String> topics) {
      return topic == null || topics.test(topic) ? this : new Unused(kind, null, null, bytes);
    }
  }

  public CapacityStatus restrictedTo(Predicate<String> topics) {
    return new CapacityStatus(
        directories.stream().map(it -> it.restrictedTo(topics)).toList(),
        producerStateBytes,
        producerStateMaxBytes,
        refusingProducers == null
            ? null
            : refusingProducers.stream().filter(it -> topics.test(it.topic())).toList(),
        trashEvictions,
        budgets.stream().map(it -> it.restrictedTo(topics)).toList());
  }
}
