package io.millrace.simulation.replica;

import io.millrace.simulation.audit.InvariantBroken;
import java.util.LinkedHashMap;
import java.util.Map;

/// A leader's high watermark is never above its log's end, and never goes back while it leads. A
/// process that has started again begins below, and so does the next leader, which has everything
/// by [LeaderCompleteness] and shows nothing before it knows that.
final class HighWatermarkStays {

  private final Map<Reign, Mark> marks = new LinkedHashMap<>();

  private record Mark(Object process, long offset) {}

  /// @param process the leader's, another one after each start
  void at(Reign reign, Object process, long highWatermark, long logEndOffset) {
    if (highWatermark > logEndOffset) {
      throw new InvariantBroken(
          HighWatermarkStays.class,
          String.format(
              "%s: %s has it at %d, above its log's end at %d",
              process, reign, highWatermark, logEndOffset));
    }
    Mark before = marks.get(reign);
    if (before != null && before.process() == process) {
      if (highWatermark < before.offset()) {
        throw new InvariantBroken(
            HighWatermarkStays.class,
            String.format(
                "%s: %s went back from %d to %d", process, reign, before.offset(), highWatermark));
      }
      if (highWatermark == before.offset()) {
        return;
      }
    }
    marks.put(reign, new Mark(process, highWatermark));
  }
}
