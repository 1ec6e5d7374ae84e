package io.millrace.simulation.fault;

import io.millrace.simulation.scenario.Fault;
import io.millrace.simulation.scenario.FaultKind;
import io.millrace.simulation.scenario.FaultLog.ReplicaRestore;
import io.millrace.virtual.DiskSnapshot;
import io.millrace.virtual.VirtualDisk;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/// Backs up a running or cleanly stopped node, and later restores all or a part of it.
final class NodeRestore extends NodeDamage {
  /// Also for a backup after a clean stop, because a stopping node leaves its ISRs at once.
  private final long backupNanos;

  private DiskSnapshot backup;

  NodeRestore(Context context, Fault fault) {
    super(context, fault);
    this.backupNanos = world.nanos();
    this.backup = target.machine().disk().snapshot();
  }

  @Override
  void begin() {
    if (random.nextInt(3) > 0) {
      after(fault.lastsNanos(), this::stopAndDamage);
      return;
    }
    target.hold();
    target.stop();
    await(
        "a clean stop",
        () -> !target.isUp(),
        () -> {
          backup = target.machine().disk().snapshot();
          target.release();
          after(fault.lastsNanos(), this::stopAndDamage);
        });
  }

  @Override
  Path damage(VirtualDisk disk) {
    Path path = fault.kind() == FaultKind.RESTORE_NODE ? ROOT : pickDirectory(disk);
    log(path + " of " + target.name() + " is restored");
    disk.restore(backup, path);
    Set<String> folders = new TreeSet<>();
    for (Path file : disk.filesBelow(path)) {
      folders.add(String.valueOf(Objects.requireNonNull(file.getParent()).getFileName()));
    }
    cluster.faultLog().onReplicaRestored(new ReplicaRestore(folders, backupNanos, world.nanos()));
    return path;
  }

  private Path pickDirectory(VirtualDisk disk) {
    return switch (random.nextInt(4)) {
      case 0 -> METADATA_LOG;
      case 1 ->
          Objects.requireNonNull(
              pick(disk.filesBelow(ROOT).stream().filter(Copies::isSegment).toList()).getParent());
      default -> pickLogDirectory();
    };
  }
}
