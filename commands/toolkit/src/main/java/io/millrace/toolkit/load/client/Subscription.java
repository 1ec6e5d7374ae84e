package io.millrace.toolkit.load.client;

import io.millrace.toolkit.load.wire.BatchCodec;
import io.millrace.toolkit.load.wire.LoadRecord;
import org.jspecify.annotations.Nullable;

/// One consumer's position in one partition, and the check of what it has read.
final class Subscription implements BatchCodec.Receiver {
  final int consumer;
  final int partition;
  final SequenceCheck check;
  long position;

  /// The position that the broker's fetch session has.
  long requestedPosition;

  /// Null while the partition has no leader.
  @Nullable FetchConnection connection;

  /// Sent with each fetch. Without it, a former leader would serve the consumer as a follower.
  int leaderEpoch = -1;

  /// The first epoch that it knew, or the last one that a leader has confirmed.
  int validatedEpoch = -1;

  /// Whether the last response for it had no error.
  boolean isServed;

  /// Whether the last response for it showed that the leader has no record at its position.
  boolean isAtEnd;

  private final LoadLoop loop;

  Subscription(LoadLoop loop, int consumer, int partition, int producers) {
    this.loop = loop;
    this.consumer = consumer;
    this.partition = partition;
    check = new SequenceCheck(partition, producers);
  }

  /// Whether the leader has just confirmed that it has no further record.
  boolean isConfirmedAtEnd() {
    return isAtEnd && connection != null && connection.isCurrent();
  }

  @Override
  public void onRecord(LoadRecord record) {
    if (check.onRecord(record)) {
      loop.tally.addLatency(loop.receivedNanos - record.dueNanos, 1);
    }
  }

  @Override
  public void onBatch(long dueNanos) {
    loop.tally.addLatency(loop.receivedNanos - dueNanos, loop.batches.records());
  }

  @Override
  public void onCorrupt() {
    check.onCorrupt();
  }
}
