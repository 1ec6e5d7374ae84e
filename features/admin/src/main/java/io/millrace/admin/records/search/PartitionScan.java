package io.millrace.admin.records.search;

import io.millrace.admin.records.read.StoredRecord;
import io.millrace.admin.records.read.TopicReader.Range;

/// The progress of a search in one partition. Timestamps are held as [Order#rank]s.
final class PartitionScan {

  private static final int GROWTH = 16;

  final int partition;
  final Order order;

  /// The offsets from `low` to before `high` are not searched yet.
  private long low;

  private long high;

  /// The rank of the record at the edge of the searched range. Later steps find nothing of a higher
  /// rank, if timestamps ascend with offsets.
  private long frontier = Long.MAX_VALUE;

  /// The rank of the last match. Matches of one partition stay in offset order.
  private long lastMatch = Long.MAX_VALUE;

  /// The offset of the first match, in search order, that exceeded the limit; -1 for none.
  private long dropped = -1;

  private Range step;
  private long stepEdge = Long.MAX_VALUE;
  private boolean first;
  private long records;
  private long bytes;
  private boolean unavailable;

  PartitionScan(int partition, long start, long end, Order order) {
    this.partition = partition;
    this.order = order;
    this.low = start;
    this.high = Math.max(start, end);
    this.step = new Range(partition, low, low);
  }

  boolean isDone() {
    return remaining() == 0 || unavailable;
  }

  /// The next range to read.
  ///
  /// @param firstRecords of the first step
  /// @param mostBytes of later ones
  Range nextStep(int firstRecords, long mostBytes) {
    long length = firstRecords;
    if (step.until() > step.from()) {
      // Steps grow, since most searches are over after the first.
      long room = records == 0 ? Long.MAX_VALUE : mostBytes * records / Math.max(1, bytes);
      length = Math.clamp(GROWTH * (step.until() - step.from()), 1, Math.max(1, room));
    }
    length = Math.min(length, remaining());
    step =
        order == Order.NEWEST_FIRST
            ? new Range(partition, high - length, high)
            : new Range(partition, low, low + length);
    first = true;
    return step;
  }

  void onRecord(StoredRecord record) {
    if (first || order == Order.OLDEST_FIRST) {
      first = false;
      stepEdge = order.rank(record.timestamp());
    }
    records++;
    bytes += record.size();
  }

  /// After all records of the step.
  void onStepDone() {
    frontier = Math.min(frontier, stepEdge);
    if (order == Order.NEWEST_FIRST) {
      high = step.from();
    } else {
      low = step.until();
    }
  }

  /// Its leader does not answer: the rest stays for later.
  void onUnavailable() {
    unavailable = true;
  }

  /// Ranks a match among those of other partitions. Called for each match in search order.
  long place(StoredRecord record) {
    lastMatch = Math.min(lastMatch, order.rank(record.timestamp()));
    return lastMatch;
  }

  void onDropped(long offset) {
    if (dropped < 0 || order.rank(offset) > order.rank(dropped)) {
      dropped = offset;
    }
  }

  long frontier() {
    return frontier;
  }

  long remaining() {
    return high - low;
  }

  Range rest() {
    return new Range(partition, low, high);
  }

  /// What a cursor holds, when nothing that was found waits any more.
  long boundary() {
    if (order == Order.OLDEST_FIRST) {
      return dropped < 0 ? low : dropped;
    }
    return Math.max(remaining() == 0 ? 0 : high, dropped + 1);
  }
}
