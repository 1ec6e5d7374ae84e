package io.millrace.simulation.fault;

import io.millrace.simulation.scenario.Fault;
import io.millrace.simulation.scenario.FaultKind;
import io.millrace.virtual.DiskSnapshot;
import io.millrace.virtual.VirtualDisk;
import java.nio.file.Path;
import java.util.Objects;

/// Backs up a running or cleanly stopped node, and later restores all or a part of it.
final class NodeRestore extends NodeDamage {
  private DiskSnapshot backup;

  NodeRestore(Context context, Fault fault) {
    super(context, fault);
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
