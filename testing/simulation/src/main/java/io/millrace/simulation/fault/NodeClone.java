package io.millrace.simulation.fault;

import io.millrace.simulation.audit.InvariantBroken;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.simulation.scenario.Fault;
import io.millrace.simulation.scenario.FaultKind;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.image.ClusterImage;

/// Starts a copy of a running node's disk at another address. The original must keep its
/// registrations, and the copy must never serve.
///
/// No other fault runs meanwhile: a copy of an unreachable node is indistinguishable from a moved
/// disk.
final class NodeClone extends Incident {
  NodeClone(Context context, Fault fault) {
    super(context, fault);
  }

  @Override
  void begin() {
    awaitCalm(this::startClone);
  }

  private void startClone() {
    SimulatedNode clone = target.duplicateAt(target.name() + "-clone");
    clone.machine().disk().restore(target.machine().disk().snapshot(), ROOT);
    clone.start();
    long untilNanos = world.nanos() + SECOND + fault.lastsNanos();
    await(
        "the end of the clone",
        () -> {
          checkRefused(clone);
          return world.nanos() >= untilNanos;
        },
        () -> {
          clone.kill();
          after(SECOND, this::end);
        });
  }

  private void checkRefused(SimulatedNode clone) {
    ClusterImage image = Objects.requireNonNull(cluster.image()).cluster();
    boolean registered =
        Stream.concat(
                image.brokers().values().stream().flatMap(it -> it.listeners().values().stream()),
                image.controllers().values().stream()
                    .flatMap(it -> it.listeners().values().stream()))
            .anyMatch(listener -> clone.name().equals(listener.host()));
    if (registered || clone.isReady()) {
      throw new InvariantBroken(NodeClone.class, clone + " has replaced " + target);
    }
  }

  @Override
  boolean excludes(FaultKind kind) {
    return true;
  }
}
