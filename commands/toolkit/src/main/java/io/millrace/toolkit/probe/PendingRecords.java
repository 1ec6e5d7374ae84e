package io.millrace.toolkit.probe;

import io.millrace.toolkit.probe.Measurements.Check;
import io.millrace.toolkit.probe.Measurements.Operation;
import java.util.ArrayDeque;

/// The records of one partition between their producer and their consumer. Thread-safe.
///
/// Both keep the order, so a record is missing if it was acknowledged and a later one is read
/// first. The acknowledgement may arrive before or after that read.
final class PendingRecords {
  /// Bounds the memory in a long outage. Older records have failed their checks, and are forgotten.
  static final int LIMIT = 2_000;

  static final class Sent {
    final long sequence;
    private final Check write;
    private final Check read;
    private boolean acknowledged;
    private boolean skipped;

    private Sent(long sequence, Check write, Check read) {
      this.sequence = sequence;
      this.write = write;
      this.read = read;
    }
  }

  private final Measurements measurements;
  private final ArrayDeque<Sent> unread = new ArrayDeque<>();
  private long nextSequence;
  private long firstOffset = -1;
  private long position = -1;

  PendingRecords(Measurements measurements) {
    this.measurements = measurements;
  }

  synchronized Sent add(int leader, long dueNs) {
    if (unread.size() == LIMIT) {
      unread.remove();
    }
    unread.add(
        new Sent(
            nextSequence++,
            measurements.begin(leader, Operation.PRODUCE, dueNs),
            measurements.begin(leader, Operation.CONSUME, dueNs)));
    return unread.getLast();
  }

  synchronized void onAcknowledged(Sent sent, long offset, long nowNs) {
    firstOffset = firstOffset < 0 ? offset : firstOffset;
    sent.acknowledged = true;
    sent.write.succeed(nowNs);
    if (sent.skipped) {
      measurements.onMissing();
    }
  }

  synchronized void onRead(long sequence, long offset, long nowNs) {
    position = offset + 1;
    while (unread.peek() instanceof Sent sent && sent.sequence <= sequence) {
      unread.remove();
      sent.skipped = sent.sequence < sequence;
      if (!sent.skipped) {
        sent.read.succeed(nowNs);
      } else if (sent.acknowledged) {
        measurements.onMissing();
      }
    }
  }

  /// Where the consumer starts; -1 before the first acknowledgement.
  synchronized long firstOffset() {
    return firstOffset;
  }

  /// -1 before the first read.
  synchronized long position() {
    return position;
  }
}
