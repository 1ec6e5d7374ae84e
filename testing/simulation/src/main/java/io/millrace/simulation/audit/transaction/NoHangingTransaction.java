package io.millrace.simulation.audit.transaction;

import io.millrace.simulation.audit.InvariantBroken;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/// No transaction hangs past its timeout. An open transaction holds the last stable offset at its
/// first record, whoever else writes there; when its producer has vanished, only its coordinator
/// can end it. Judged once the faults are over.
public final class NoHangingTransaction {

  /// For a partition whose last stable offset is below the high watermark.
  private record Held(long lastStableOffset, long sinceNanos) {}

  private final Map<TopicPartition, Held> held = new LinkedHashMap<>();
  private long boundNanos = Long.MAX_VALUE;

  /// The faults are over. What is open has that long from now on, or from when it is first seen.
  ///
  /// @param bound longer than any transaction's timeout
  public void judgeFromNowOn(long bound) {
    held.clear();
    boundNanos = bound;
  }

  /// A leader has told this.
  public void told(
      TopicPartition partition, long lastStableOffset, long highWatermark, long nowNanos) {
    if (lastStableOffset >= highWatermark) {
      held.remove(partition);
      return;
    }
    Held before = held.get(partition);
    if (before == null || before.lastStableOffset() != lastStableOffset) {
      held.put(partition, new Held(lastStableOffset, nowNanos));
    } else if (nowNanos - before.sinceNanos() > boundNanos) {
      throw new InvariantBroken(
          NoHangingTransaction.class,
          String.format(
              "%s is stable up to %d of %d for %d virtual seconds",
              partition,
              lastStableOffset,
              highWatermark,
              (nowNanos - before.sinceNanos()) / 1_000_000_000L));
    }
  }
}
