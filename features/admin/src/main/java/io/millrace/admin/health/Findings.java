package io.millrace.admin.health;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;

/// Collects the results of the health checks.
final class Findings {

  private final List<Problem> problems = new ArrayList<>();
  private final Set<TopicPartition> unwritable = new LinkedHashSet<>();
  private final Set<TopicPartition> unreadable = new LinkedHashSet<>();
  private final List<Diagnosis.Skipped> skipped = new ArrayList<>();
  private final List<RegionLoss> regionLoss = new ArrayList<>();

  void add(RegionLoss result) {
    regionLoss.add(result);
  }

  void add(Problem problem) {
    problems.add(problem);
    if (problem.kind() == ProblemKind.DISK_FULL
        || problem.kind() == ProblemKind.PRODUCER_STATE_FULL) {
      unwritable(problem.partitions());
    }
    if (problem.kind() == ProblemKind.LEADER_UNCONFIRMED) {
      // The metadata names a leader, so no other check sees the outage.
      unwritable(problem.partitions());
      unreadable(problem.partitions());
    }
  }

  void unwritable(Collection<TopicPartition> partitions) {
    unwritable.addAll(partitions);
  }

  void unreadable(Collection<TopicPartition> partitions) {
    unreadable.addAll(partitions);
  }

  /// Records that a check did not run, or covered only part of the cluster.
  void skip(String check, String reason) {
    skipped.add(new Diagnosis.Skipped(check, reason));
  }

  /// Runs a check if its input is known, and records it as skipped otherwise.
  <T> void runOrSkip(String check, Observation<T> input, Consumer<T> body) {
    switch (input) {
      case Observation.Known<T>(T value) -> body.accept(value);
      case Observation.Unknown<T>(String reason) -> skip(check, reason);
    }
  }

  Diagnosis toDiagnosis(int partitions) {
    problems.sort(Comparator.comparing(problem -> !problem.kind().isError()));
    return new Diagnosis(partitions, unwritable, unreadable, problems, skipped, regionLoss);
  }
}
