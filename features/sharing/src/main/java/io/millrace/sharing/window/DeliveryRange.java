package io.millrace.sharing.window;

import java.util.List;
import org.apache.kafka.server.share.fetch.RecordState;

/// Consecutive offsets with the same delivery state.
///
/// @param last inclusive
/// @param member the holder of the lock; empty unless the state is ACQUIRED
/// @param deadlineNanos the end of the lock or of the back-off, or [#NO_DEADLINE]
/// @param rejected in the state ARCHIVING, whether the cause is a rejection instead of the delivery
///   limit
public record DeliveryRange(
    long first,
    long last,
    RecordState state,
    int deliveries,
    String member,
    long deadlineNanos,
    boolean rejected) {
  public static final long NO_DEADLINE = Long.MAX_VALUE;

  public static DeliveryRange of(long first, long last, RecordState state, int deliveries) {
    return new DeliveryRange(first, last, state, deliveries, "", NO_DEADLINE, false);
  }

  static DeliveryRange undelivered(long first, long last) {
    return of(first, last, RecordState.AVAILABLE, 0);
  }

  public long size() {
    return last - first + 1;
  }

  public boolean isFinished() {
    return state == RecordState.ACKNOWLEDGED || state == RecordState.ARCHIVED;
  }

  /// Of an unfinished range, for monitoring.
  public String stateName() {
    if (state == RecordState.AVAILABLE) {
      return isDeliverable() ? "available" : "backoff";
    }
    return state == RecordState.ACQUIRED ? "locked" : "dead-letter";
  }

  boolean isDeliverable() {
    return state == RecordState.AVAILABLE && deadlineNanos == NO_DEADLINE;
  }

  boolean isLockedBy(String memberId) {
    return state == RecordState.ACQUIRED && member.equals(memberId);
  }

  public DeliveryRange withOffsets(long from, long to) {
    return new DeliveryRange(from, to, state, deliveries, member, deadlineNanos, rejected);
  }

  DeliveryRange withDeadline(long nanos) {
    return new DeliveryRange(first, last, state, deliveries, member, nanos, rejected);
  }

  DeliveryRange to(RecordState next) {
    return of(first, last, next, deliveries);
  }

  DeliveryRange toAcquired(String memberId, long untilNanos) {
    return new DeliveryRange(
        first, last, RecordState.ACQUIRED, deliveries + 1, memberId, untilNanos, false);
  }

  DeliveryRange toArchiving(boolean byRejection) {
    return new DeliveryRange(
        first, last, RecordState.ARCHIVING, deliveries, "", NO_DEADLINE, byRejection);
  }

  /// Whether `next` follows directly, and has the same state or is finished like this range.
  boolean mergesWith(DeliveryRange next) {
    return last + 1 == next.first && (isFinished() ? next.isFinished() : hasStateOf(next));
  }

  /// Finished ranges take the higher state and delivery count, so that the coordinator replaces
  /// both with the result.
  DeliveryRange mergedWith(DeliveryRange next) {
    return isFinished()
        ? of(
            first,
            next.last,
            state == next.state ? state : RecordState.ARCHIVED,
            Math.max(deliveries, next.deliveries))
        : withOffsets(first, next.last);
  }

  private boolean hasStateOf(DeliveryRange next) {
    return state == next.state
        && deliveries == next.deliveries
        && deadlineNanos == next.deadlineNanos
        && rejected == next.rejected
        && member.equals(next.member);
  }

  /// Adds this range to `ranges`, merged with the last one if possible.
  void appendTo(List<DeliveryRange> ranges) {
    boolean merges = !ranges.isEmpty() && ranges.getLast().mergesWith(this);
    ranges.add(merges ? ranges.removeLast().mergedWith(this) : this);
  }
}
