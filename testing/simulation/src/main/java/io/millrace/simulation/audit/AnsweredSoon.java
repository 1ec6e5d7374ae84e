package io.millrace.simulation.audit;

import java.util.function.LongSupplier;
import org.apache.kafka.common.TopicPartition;

/// What a request waits for ends the wait at once. An answer that comes when the wait is over all
/// the same is right, and late: somebody was not told.
///
/// - A fetch is answered when the leader's high watermark passes its offset, not at its max wait.
/// - A produce is answered when its records are committed. Where nothing happens to any node, that
///   is soon.
public final class AnsweredSoon {

  /// Much less than any request waits for here, and more than a slow step of a loop takes.
  private static final long SOON_NANOS = 150_000_000L;

  private static final long NANOS_PER_MS = 1_000_000L;

  /// What the world knows of the leaders.
  @FunctionalInterface
  public interface Committed {
    /// When a leader was seen first whose high watermark is above the offset; [Long#MAX_VALUE]
    /// where it was not.
    long sinceNanos(int broker, TopicPartition partition, long offset);
  }

  /// Whether nothing was done to a broker, or to its links to the clients.
  @FunctionalInterface
  public interface Reach {
    /// @param sinceNanos virtual time
    boolean isSound(int broker, long sinceNanos);
  }

  private final LongSupplier nanos;
  private final Committed committed;
  private final Reach reach;

  public AnsweredSoon(LongSupplier nanos, Committed committed, Reach reach) {
    this.nanos = nanos;
    this.committed = committed;
    this.reach = reach;
  }

  /// A fetch from `offset` on has its answer, with records from there.
  ///
  /// @param waitedNanos how long the broker had nothing else to answer on that connection
  public void fetched(
      String reader, int broker, TopicPartition partition, long offset, long waitedNanos) {
    long now = nanos.getAsLong();
    long sentNanos = now - waitedNanos;
    long since = Math.max(sentNanos, committed.sinceNanos(broker, partition, offset));
    if (since != Long.MAX_VALUE && now - since > SOON_NANOS && reach.isSound(broker, sentNanos)) {
      throw new InvariantBroken(
              AnsweredSoon.class,
              String.format(
                  "broker %d answers the fetch of %s at %d of %s %d ms after that was committed",
                  broker, reader, offset, partition, (now - since) / NANOS_PER_MS))
          .at(partition);
    }
  }

  /// A produce request has its answer, and nothing was done to any node since long before.
  static void produced(String host, String client, long waitedNanos) {
    if (waitedNanos > SOON_NANOS) {
      throw new InvariantBroken(
          AnsweredSoon.class,
          String.format(
              "%s answers a produce request of %s after %d ms, and nothing has happened",
              host, client, waitedNanos / NANOS_PER_MS));
    }
  }
}
