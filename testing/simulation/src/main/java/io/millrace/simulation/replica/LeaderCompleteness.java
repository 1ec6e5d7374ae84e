package io.millrace.simulation.replica;

import io.millrace.simulation.audit.InvariantBroken;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.common.TopicIdPartition;

/// `LeaderCompletenessProperty`: the log of a leader reaches every high watermark that an earlier
/// one had. Whether it has the same records there is for
/// [io.millrace.simulation.cluster.LogMatching].
final class LeaderCompleteness {

  private final Map<TopicIdPartition, Committed> highest = new LinkedHashMap<>();

  /// @param epoch in which the high watermark came there first
  private record Committed(int epoch, long offset) {}

  void at(Reign reign, Object process, long highWatermark, long logEndOffset) {
    Committed before = highest.get(reign.partition());
    if (before == null || before.offset() < highWatermark) {
      highest.put(reign.partition(), new Committed(reign.epoch(), highWatermark));
    } else if (before.epoch() < reign.epoch() && logEndOffset < before.offset()) {
      throw new InvariantBroken(
          LeaderCompleteness.class,
          String.format(
              "%s: the log of %s ends at %d, but %d was committed in epoch %d",
              process, reign, logEndOffset, before.offset(), before.epoch()));
    }
  }
}
