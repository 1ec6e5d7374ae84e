package io.millrace.simulation.audit.transaction;

import io.millrace.simulation.audit.InvariantBroken;
import org.apache.kafka.common.TopicPartition;

/// Jepsen's name: nothing is read before somebody has asked for the commit. So no two transactions
/// can have read of each other (*G1c*).
public final class PrecommittedRead {

  private PrecommittedRead() {}

  static InvariantBroken of(String producer, Transferred record, Object place) {
    return new InvariantBroken(
        PrecommittedRead.class, producer + ": " + record + " was read at " + place);
  }

  /// A reader of committed records is sent nothing behind the last stable offset.
  public static void check(TopicPartition partition, long lastOffset, long lastStableOffset) {
    if (lastOffset >= lastStableOffset) {
      throw new InvariantBroken(
          PrecommittedRead.class,
          String.format(
              "%s: sent up to %d, stable is %d", partition, lastOffset, lastStableOffset));
    }
  }
}
