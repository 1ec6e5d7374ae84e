package io.millrace.admin.health;

import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.api.Operation;
import io.millrace.admin.report.CapacityStatus;
import io.millrace.admin.text.ByteCount;
import io.millrace.admin.text.Durations;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds directories that are at their free-space floor or will reach it, evictions from the trash,
/// and budgets that are nearly full.
final class CapacityHealth {
  private CapacityHealth() {}

  static FeatureCheck<?, ?> check() {
    return new FeatureCheck<>(
        "capacity",
        CapacityStatus.OPERATION,
        new Operation.NoParameters(),
        CapacityHealth::problems);
  }

  private static List<Problem> problems(ClusterReport<CapacityStatus> report) {
    List<Problem> problems = new ArrayList<>();
    report
        .brokers()
        .forEach((broker, status) -> {
          for (CapacityStatus.Space space : status.directories()) {
            if (problem(broker, space) instanceof Problem problem) {
              problems.add(problem.at(List.of(broker)));
            }
            UnusedSpaceHealth.problem(broker, space).ifPresent(problems::add);
          }
          if (status.trashEvictions() > 0) {
            problems.add(
                Problem.of(
                        ProblemKind.TRASH_EVICTED,
                        "broker "
                            + broker
                            + " has evicted records from its trash to free disk space",
                        "add disk space or lower trash.retention.ms. To see the partitions, run: millrace trash list")
                    .at(List.of(broker)));
          }
          BudgetHealth.problems(broker, status).forEach(it -> problems.add(it.at(List.of(broker))));
        });
    return problems;
  }

  private static @Nullable Problem problem(int broker, CapacityStatus.Space space) {
    String volume = "the volume of " + space.path() + " on broker " + broker;
    String free =
        ": %s free, and producers are refused below %s (log.dir.min.free.bytes)"
                .formatted(
                    ByteCount.text(Math.max(0, space.freeBytes())),
                    ByteCount.text(space.floorBytes()))
            + UnusedSpaceHealth.account(space);
    if (space.full()) {
      // DiskHealth reports the others, also for brokers without this operation.
      return space.freeBytes() < DiskHealth.FULL_BYTES
          ? null
          : Problem.of(ProblemKind.DISK_FULL, volume + " is full" + free, DiskHealth.REMEDY)
              .on(space.unwritable());
    }
    if (space.secondsUntilFull() >= 0) {
      return Problem.of(
          ProblemKind.DISK_FILLING,
          volume
              + " will be full in about "
              + Durations.rounded(1_000 * Math.max(1, space.secondsUntilFull()))
              + free,
          DiskHealth.REMEDY);
    }
    return space.handover()
        ? Problem.of(
            ProblemKind.DISK_FILLING,
            volume
                + " has run low on space, inodes or quota, so other replicas take over where possible"
                + free,
            DiskHealth.REMEDY)
        : null;
  }
}
