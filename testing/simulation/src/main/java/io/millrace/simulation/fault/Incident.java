package io.millrace.simulation.fault;

import io.millrace.metadata.raft.MetadataLog;
import io.millrace.runtime.World;
import io.millrace.simulation.audit.Timeline;
import io.millrace.simulation.cluster.SimulatedCluster;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.simulation.scenario.Fault;
import io.millrace.simulation.scenario.FaultKind;
import io.millrace.simulation.scenario.Scenario;
import io.millrace.virtual.VirtualWorld;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/// A fault with several phases. It is over once the cluster has recovered from it, which may be
/// after all other faults have healed.
abstract class Incident {
  static final long SECOND = 1_000_000_000L;
  static final Path ROOT = Path.of("/");
  static final Path METADATA_LOG = SimulatedNode.METADATA_DIRECTORY.resolve(MetadataLog.FOLDER);
  private static final long POLL_NANOS = SECOND / 10;

  /// @param isCalm whether the cluster has recovered from all other faults
  /// @param healNanos the virtual time at which the other faults heal
  record Context(
      VirtualWorld world,
      SimulatedCluster cluster,
      Scenario scenario,
      World clients,
      Timeline timeline,
      Disturbances disturbances,
      BooleanSupplier isCalm,
      LongSupplier healNanos) {}

  final Context context;
  final VirtualWorld world;
  final SimulatedCluster cluster;
  final Fault fault;
  final SimulatedNode target;
  final SplittableRandom random;
  private String awaited = "its next phase";
  private boolean over;

  Incident(Context context, Fault fault) {
    this.context = context;
    this.world = context.world();
    this.cluster = context.cluster();
    this.fault = fault;
    this.target = cluster.nodes().get(fault.node());
    this.random = new SplittableRandom(fault.detail());
  }

  abstract void begin();

  /// Called after all links and disks were healed.
  void heal() {}

  /// Whether a fault of that kind must not begin meanwhile.
  boolean excludes(FaultKind kind) {
    return kind.isLong();
  }

  /// Whether the node may stop itself, or refuse to start.
  boolean mayStop(SimulatedNode node) {
    return false;
  }

  /// Whether the target runs, but cannot keep up.
  ///
  /// @param sinceNanos a silence that began later has not ended Kafka's session
  boolean impedesTarget(long sinceNanos) {
    return false;
  }

  /// Whether the damage is done, and the operator may now request unclean elections.
  boolean awaitsElection() {
    return false;
  }

  final boolean isOver() {
    return over;
  }

  final void end() {
    over = true;
    cluster.faultLog().onEnded(fault, world.nanos());
  }

  final void after(long nanos, Runnable action) {
    world.at(world.nanos() + nanos, action);
  }

  /// @param description names the condition in the report of a run that makes no progress
  final void await(String description, BooleanSupplier condition, Runnable action) {
    awaited = description;
    if (condition.getAsBoolean()) {
      action.run();
    } else {
      after(POLL_NANOS, () -> await(description, condition, action));
    }
  }

  final void awaitCalm(Runnable action) {
    await("recovery from other faults", context.isCalm(), action);
  }

  final void log(String message) {
    context.timeline().tell("fault", message);
  }

  final <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  /// All nodes except the target.
  final List<SimulatedNode> others() {
    return cluster.nodes().stream().filter(node -> node != target).toList();
  }

  /// A log directory of the target; without the metadata log, if there is a choice.
  final Path pickLogDirectory() {
    List<Path> directories = target.spareableDirectories();
    return directories.isEmpty() ? SimulatedNode.METADATA_DIRECTORY : pick(directories);
  }

  /// Excuses late responses of all nodes, since any request may depend on the target.
  final void disturbClients(long nanos) {
    context.disturbances().last(SimulatedCluster.CLIENTS, nanos);
  }

  /// Kills the node, and keeps other faults from restarting it.
  static void takeDown(SimulatedNode node) {
    node.hold();
    node.kill();
  }

  @Override
  public final String toString() {
    return fault + " awaits " + awaited;
  }
}
