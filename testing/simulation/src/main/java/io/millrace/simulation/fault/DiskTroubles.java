package io.millrace.simulation.fault;

import io.millrace.log.format.LogFiles;
import io.millrace.log.journal.Journal;
import io.millrace.simulation.audit.Timeline;
import io.millrace.simulation.cluster.DiskChange;
import io.millrace.simulation.cluster.JournalFile;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.simulation.scenario.Fault;
import io.millrace.virtual.DiskFaults;
import io.millrace.virtual.VirtualNode;
import io.millrace.virtual.VirtualWorld;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// What goes wrong with the disks of nodes, or with one log directory of several, for a while. One
/// node at a time, which its caller sees to.
final class DiskTroubles {

  private static final long LOOK_NANOS = 200_000_000L;

  private final VirtualWorld world;
  private final Timeline timeline;
  private final Predicate<SimulatedNode> isSpare;
  private final TreeSet<Integer> bad = new TreeSet<>();
  private final TreeSet<Integer> lacking = new TreeSet<>();
  private final List<SimulatedNode> mayStop = new ArrayList<>();

  /// @param isSpare whether nothing is lost with a node's copies
  DiskTroubles(VirtualWorld world, Timeline timeline, Predicate<SimulatedNode> isSpare) {
    this.world = world;
    this.timeline = timeline;
    this.isSpare = isSpare;
  }

  /// Whether no node's disk is failing or full, and all have their directories.
  boolean isQuiet() {
    return bad.isEmpty();
  }

  /// Whether every node has been started again with all its log directories.
  boolean directoriesAreBack() {
    return lacking.isEmpty();
  }

  boolean isBad(SimulatedNode node) {
    return bad.contains(node.id());
  }

  /// Whether a node may find its disk unusable now.
  boolean mayStop(SimulatedNode node) {
    return mayStop.contains(node);
  }

  /// @param untilNanos virtual time
  void slow(SimulatedNode node, Fault fault, long untilNanos) {
    node.machine().disk().faults().slow(10 + fault.detail() % 200, untilNanos);
  }

  void fail(SimulatedNode node, Fault fault) {
    if (fault.detail() % 4 == 2) {
      // One sync fails, and those after it succeed.
      String file = fault.detail() % 16 == 2 ? Journal.FILE : LogFiles.LOG;
      damage(node, fault, disk -> disk.losePagesOf(path -> path.toString().endsWith(file)));
      return;
    }
    boolean sync = fault.detail() % 2 == 0;
    damage(
        node,
        fault,
        disk -> disk.errors(sync ? DiskFaults.Operation.SYNC : DiskFaults.Operation.WRITE, 1.0));
  }

  void failReads(SimulatedNode node, Fault fault) {
    double rate = fault.detail() % 3 == 0 ? 1.0 : 0.01;
    damage(node, fault, disk -> disk.errors(DiskFaults.Operation.READ, rate));
  }

  void fill(SimulatedNode node, Fault fault) {
    damage(node, fault, disk -> disk.capacity(0));
  }

  /// Leaves half of the default `log.dir.min.free.bytes`, so that producers are refused, or less
  /// than twice as much, so that other replicas take over.
  void nearlyFill(SimulatedNode node, Fault fault) {
    DiskFaults disk = node.machine().disk().faults();
    disk.leaveFree((fault.detail() % 2 == 0 ? 64L : 192L) << 20);
    world.after(fault.lastsNanos(), () -> disk.leaveFree(Long.MAX_VALUE));
  }

  private void damage(SimulatedNode node, Fault fault, Consumer<DiskFaults> damage) {
    bad.add(node.id());
    mayStop.add(node);
    damage.accept(node.machine().disk().faults());
    world.after(
        fault.lastsNanos(),
        () -> {
          node.machine().disk().faults().calm();
          bad.remove(node.id());
          // As the supervisor of a process does, once the operator has mended the disk. What an
          // error left in memory is not trusted: the process goes with it.
          node.kill();
          node.start();
          world.after(1_000_000_000L, () -> mayStop.remove(node));
        });
  }

  /// The device of one log directory is gone. The node has to go on with the others, until an
  /// operator starts it again with that device, or with a new one.
  void loseDirectory(SimulatedNode node, Fault fault) {
    List<Path> directories = node.spareableDirectories();
    Path directory = directories.get(fault.detail() % directories.size());
    timeline.tell("fault", directory + " of " + node.name() + " is dead");
    bad.add(node.id());
    lacking.add(node.id());
    node.machine().disk().faults().die(directory);
    world.after(fault.lastsNanos(), () -> giveBack(node, directory, fault));
  }

  private void giveBack(SimulatedNode node, Path directory, Fault fault) {
    boolean empty = fault.detail() / 2 % 2 == 0 && isSpare.test(node);
    timeline.tell("fault", directory + " is back, " + (empty ? "empty" : "as it was"));
    node.machine().disk().faults().revive(directory);
    if (fault.detail() / 4 % 2 == 0) {
      node.stop();
    } else {
      node.kill();
    }
    startWithAll(node, directory, empty);
  }

  private void startWithAll(SimulatedNode node, Path directory, boolean empty) {
    if (node.isStopping()) {
      world.after(LOOK_NANOS, () -> startWithAll(node, directory, empty));
      return;
    }
    // It may not have been ready for a clean stop, or somebody else has started it.
    node.kill();
    if (empty) {
      node.beforeNextStart(DiskChange.delete(directory));
    }
    node.start();
    bad.remove(node.id());
    lacking.remove(node.id());
  }

  /// @param synced whether the node survives a power failure; it is killed otherwise
  void cleanUp(SimulatedNode node, Fault fault, boolean synced) {
    VirtualNode machine = node.machine();
    bad.add(node.id());
    lacking.add(node.id());
    machine.dedicatedLoop("cleanup").execute(() -> DiskChange.cleanup().applyTo(machine));
    world.after(
        LOOK_NANOS,
        () -> {
          if (synced) {
            node.powerOff();
          } else {
            node.kill();
          }
          startLater(node, fault, DiskChange.cleanup());
          bad.remove(node.id());
          lacking.remove(node.id());
        });
  }

  void corruptJournal(SimulatedNode node, Fault fault) {
    node.powerOff();
    startLater(node, fault, JournalFile.corruption(fault.detail()));
  }

  private void startLater(SimulatedNode node, Fault fault, DiskChange change) {
    node.beforeNextStart(change);
    world.after(fault.lastsNanos(), node::start);
  }

  void startWithoutDirectory(SimulatedNode node, Fault fault) {
    List<Path> directories = node.spareableDirectories();
    Path directory = directories.get(fault.detail() % directories.size());
    bad.add(node.id());
    lacking.add(node.id());
    node.kill();
    node.beforeNextStart(DiskChange.unmount(directory));
    node.start();
    world.after(fault.lastsNanos(), () -> mountAgain(node, directory));
  }

  /// The disk hides the replicas that were copied to its mount point, so others must be in sync.
  private void mountAgain(SimulatedNode node, Path directory) {
    if (isSpare.test(node)) {
      timeline.tell("fault", directory + " of " + node.name() + " is mounted again");
      node.beforeNextStart(DiskChange.mount(directory));
      startWithAll(node, directory, false);
    } else {
      world.after(LOOK_NANOS, () -> mountAgain(node, directory));
    }
  }
}
