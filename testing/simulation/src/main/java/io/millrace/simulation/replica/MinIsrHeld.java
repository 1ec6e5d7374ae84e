package io.millrace.simulation.replica;

import io.millrace.replication.state.PartitionStatus;
import io.millrace.simulation.audit.InvariantBroken;
import java.util.LinkedHashMap;
import java.util.Map;

/// KIP-966: while a leader has fewer replicas in sync than `min.insync.replicas`, its high
/// watermark stands still.
final class MinIsrHeld {

  private final Map<Reign, Seen> seen = new LinkedHashMap<>();

  /// @param isrChanges counts them, so that two looks know whether the ISR was the same all along
  private record Seen(Object process, long highWatermark, boolean underMinIsr, long isrChanges) {}

  void at(Reign reign, Object process, PartitionStatus status) {
    Seen now =
        new Seen(
            process,
            status.highWatermark(),
            status.isUnderMinIsr(),
            status.traffic().isrShrinks() + status.traffic().isrExpands());
    Seen before = seen.put(reign, now);
    if (before != null
        && before.process() == process
        && before.underMinIsr()
        && now.underMinIsr()
        && before.isrChanges() == now.isrChanges()
        && now.highWatermark() > before.highWatermark()) {
      throw new InvariantBroken(
          MinIsrHeld.class,
          String.format(
              "%s: %s went from %d to %d with too few replicas in sync",
              process, reign, before.highWatermark(), now.highWatermark()));
    }
  }
}
