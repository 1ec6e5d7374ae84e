package io.millrace.simulation.fault;

import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.simulation.scenario.Fault;
import io.millrace.simulation.scenario.FaultKind;
import io.millrace.virtual.DiskFaults;
import io.millrace.virtual.Link;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A fault of one node that does not heal with the others. The run fails unless
/// [MajorityProgresses] while it lasts. Only then is the machine repaired, so that the final checks
/// cover its replicas too.
final class PermanentFault extends Incident {
  /// Longer than `replica.lag.time.max.ms`.
  private static final long DEADLINE_NANOS = 50 * SECOND;

  private static final int SLOWDOWN = 10_000;

  private final List<Link> links = new ArrayList<>();
  private final Path directory;
  private final long deadlineNanos;
  private @Nullable MajorityProgresses progress;

  PermanentFault(Context context, Fault fault) {
    super(context, fault);
    this.directory =
        switch (fault.kind()) {
          case PERMANENT_FULL_DISK, PERMANENT_HANGING_DISK -> pickLogDirectory();
          default -> ROOT;
        };
    this.deadlineNanos = context.healNanos().getAsLong() + DEADLINE_NANOS;
  }

  @Override
  void begin() {
    if (fault.kind() == FaultKind.PERMANENT_CUT) {
      String direction = pick(List.of("inbound", "outbound", "all"));
      log(direction + " links of " + target.name() + " are cut");
      for (SimulatedNode other : others()) {
        if (!direction.equals("inbound")) {
          links.add(world.network().link(target.name(), other.name()));
        }
        if (!direction.equals("outbound")) {
          links.add(world.network().link(other.name(), target.name()));
        }
      }
    }
    await(
        "progress of the majority",
        () -> {
          apply();
          return progress != null && progress.check(world.nanos());
        },
        this::repair);
  }

  /// Repeated, because the end of another fault may undo it.
  private void apply() {
    context.disturbances().last(target.name(), SECOND);
    DiskFaults disk = target.machine().disk().faults();
    switch (fault.kind()) {
      case PERMANENT_CRASH -> {
        if (random.nextBoolean()) {
          target.powerOff();
        }
        takeDown(target);
      }
      case PERMANENT_CUT -> links.forEach(Link::cut);
      case PERMANENT_FULL_DISK -> disk.fill(directory);
      case PERMANENT_SLOW_DISK -> disk.slow(SLOWDOWN, deadlineNanos);
      case PERMANENT_HANGING_DISK -> disk.hang(directory, deadlineNanos);
      default -> throw new IllegalArgumentException("not permanent: " + fault);
    }
  }

  @Override
  void heal() {
    apply();
    progress = new MajorityProgresses(others(), target, directory, fault.atNanos(), deadlineNanos);
  }

  private void repair() {
    log("the majority has made progress; the operator repairs " + target.name());
    links.forEach(Link::heal);
    target.machine().disk().faults().calm();
    target.kill();
    target.release();
    end();
  }

  @Override
  boolean impedesTarget(long sinceNanos) {
    return true;
  }

  @Override
  boolean mayStop(SimulatedNode node) {
    return node == target && fault.kind() == FaultKind.PERMANENT_FULL_DISK;
  }
}
