package io.millrace.linking.cut;

import io.millrace.runtime.Invariant;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Distinguishes a cut that waits for slow logs from one that waits for records that will never
/// arrive. It uses causality only, no clock.
///
/// 1. Note the read positions, and then ask the source for its end offsets.
/// 2. Read up to those, and until each commit below them is complete.
/// 3. Ask for the end offsets again, and read up to them.
///
/// The source's state at step 1 is a closed cut, and all its commits and markers have now been
/// read. If the cut is still below the noted positions, they were removed or precede the first
/// read.
public final class CutAudit {

  final Map<TopicPartition, Long> positions = new LinkedHashMap<>();
  final boolean beganEstablished;
  @Nullable Map<TopicPartition, Long> firstEnds;
  private @Nullable Map<TopicPartition, Long> secondEnds;
  private final List<TrackedLog> logs;

  CutAudit(Collection<TrackedLog> logs, boolean established) {
    this.logs = List.copyOf(logs);
    this.beganEstablished = established;
    logs.forEach(log -> positions.put(log.partition, log.position));
  }

  public Set<TopicPartition> partitions() {
    return positions.keySet();
  }

  /// @param ends the source's high watermarks of [#partitions], requested after
  ///   [ClosedCut#auditAwaitingEndOffsets] returned this audit
  public void onEndOffsets(Map<TopicPartition, Long> ends) {
    Invariant.check(ends.keySet().containsAll(partitions()), "an end offset for each log");
    if (firstEnds == null) {
      firstEnds = ends;
    } else {
      secondEnds = ends;
    }
  }

  boolean awaitsEndOffsets() {
    return firstEnds == null
        || (secondEnds == null
            && reached(
                logs,
                firstEnds,
                log -> log.completing.values().stream().findFirst().orElse(log.position)));
  }

  boolean isDone() {
    return secondEnds != null && reached(logs, secondEnds, log -> log.position);
  }

  static boolean reached(
      Collection<TrackedLog> logs,
      Map<TopicPartition, Long> offsets,
      ToLongFunction<TrackedLog> progress) {
    return logs.stream()
        .allMatch(log -> progress.applyAsLong(log) >= offsets.getOrDefault(log.partition, 0L));
  }
}
