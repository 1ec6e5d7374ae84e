package io.millrace.simulation.model;

import io.millrace.simulation.program.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// A period that may contain a backup of a whole cluster and its restore: no heartbeat of it
/// remains.
///
/// @param fromNanos before the backup
/// @param toNanos after the restore
/// @param lost acknowledged between the two
public record RestoreWindow(long fromNanos, long toNanos, List<Heartbeat> lost) {
  public record Heartbeat(long sentNanos, long acknowledgedNanos) {}

  /// Only a step explains a gap: it must follow that step, and last at least as long.
  ///
  /// @param restores the cluster's `restore-cluster` steps
  static List<RestoreWindow> find(
      List<Attempt> restores, List<Heartbeat> heartbeats, Predicate<Heartbeat> isKept) {
    List<RestoreWindow> windows = new ArrayList<>();
    List<Heartbeat> lost = new ArrayList<>();
    long keptNanos = 0;
    for (Heartbeat next : heartbeats) {
      if (!isKept.test(next)) {
        lost.add(next);
        continue;
      }
      for (Attempt restore : restores) {
        long from = Math.max(keptNanos, restore.sentNanos);
        if (next.acknowledgedNanos - from > Step.SECOND + restore.step.options().nanos("for")) {
          windows.add(new RestoreWindow(from, next.acknowledgedNanos, List.copyOf(lost)));
        }
      }
      keptNanos = next.sentNanos;
      lost.clear();
    }
    // Once every restore has shown a loss, the other gaps are only outages.
    List<RestoreWindow> proven = windows.stream().filter(it -> !it.lost.isEmpty()).toList();
    return proven.stream().map(RestoreWindow::toNanos).distinct().count() >= restores.size()
        ? proven
        : windows;
  }

  boolean mayUndo(Write write) {
    return write.acknowledgedNanos > fromNanos && write.beganNanos < toNanos;
  }

  boolean mayHaveBackupBetween(long startNanos, long endNanos) {
    return fromNanos < endNanos
        && startNanos < (lost.isEmpty() ? toNanos : lost.getFirst().acknowledgedNanos);
  }

  /// Whether the restore may precede this time.
  boolean mayEndBefore(long nanos) {
    return (lost.isEmpty() ? fromNanos : lost.getLast().sentNanos) < nanos;
  }

  /// Whether this time is certainly between the backup and the restore.
  boolean undoes(long nanos) {
    return !lost.isEmpty()
        && lost.getFirst().acknowledgedNanos < nanos
        && nanos < lost.getLast().sentNanos;
  }
}
