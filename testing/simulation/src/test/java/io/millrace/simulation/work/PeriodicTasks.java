package io.millrace.simulation.work;

import io.millrace.runtime.PeriodicTask;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// The started tasks of all nodes. [Instrumenter] makes each method of [PeriodicTask] call the
/// public method of the same name here, so no task can be left out.
public final class PeriodicTasks {
  static final Set<String> HOOKS = Set.of("start", "stop", "onDone");

  private static final Set<PeriodicTask> STARTED = new LinkedHashSet<>();
  private static final Set<PeriodicTask> AWAITED = new LinkedHashSet<>();

  private PeriodicTasks() {}

  public static void start(PeriodicTask task) {
    STARTED.add(task);
  }

  public static void stop(PeriodicTask task) {
    STARTED.remove(task);
    AWAITED.remove(task);
  }

  public static void onDone(PeriodicTask task) {
    AWAITED.remove(task);
  }

  /// Runs the cluster for this time, and then each task whose interval is longer.
  static void runAll(MeteredCluster cluster, long nanos) {
    if (!AWAITED.addAll(STARTED)) {
      throw new AssertionError("no periodic task is registered");
    }
    cluster.runFor(nanos);
    List.copyOf(AWAITED).forEach(PeriodicTask::runSoon);
    cluster.runUntil(AWAITED::isEmpty);
    cluster.drain();
  }
}
