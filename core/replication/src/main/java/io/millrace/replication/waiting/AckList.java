package io.millrace.replication.waiting;

import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// A linked list of [PendingAck]s. Not thread-safe.
public final class AckList {

  private @Nullable PendingAck first;
  private @Nullable PendingAck last;
  private int size;

  /// Adds an acknowledgement that has its outcome, for [#complete].
  public void addCompleted(PendingAck ack, Errors outcome) {
    ack.outcome = outcome;
    insertAfter(last, ack);
  }

  /// Empties the list, and reports each outcome. Called without the guard.
  public void complete() {
    for (PendingAck ack = first; ack != null; ack = first) {
      removeAfter(null, ack);
      ack.onAck(ack.outcome);
    }
  }

  int size() {
    return size;
  }

  /// Keeps the list ordered by offset. Only a duplicate batch arrives out of order.
  void addInOrder(PendingAck ack) {
    PendingAck before = last;
    if (before != null && before.endOffset > ack.endOffset) {
      before = null;
      for (PendingAck it = first; it != null && it.endOffset <= ack.endOffset; it = it.next) {
        before = it;
      }
    }
    insertAfter(before, ack);
  }

  boolean startsAtOrBelow(long offset) {
    return first != null && first.endOffset <= offset;
  }

  /// Moves the acknowledgements that end at or below `offset`.
  void moveUpTo(long offset, Errors outcome, AckList completed) {
    for (PendingAck ack = first; ack != null && ack.endOffset <= offset; ack = first) {
      removeAfter(null, ack);
      completed.addCompleted(ack, outcome);
    }
  }

  boolean remove(PendingAck ack) {
    PendingAck before = null;
    for (PendingAck it = first; it != null; it = it.next) {
      if (it == ack) {
        removeAfter(before, ack);
        return true;
      }
      before = it;
    }
    return false;
  }

  private void insertAfter(@Nullable PendingAck before, PendingAck ack) {
    if (before == null) {
      ack.next = first;
      first = ack;
    } else {
      ack.next = before.next;
      before.next = ack;
    }
    if (before == last) {
      last = ack;
    }
    size++;
  }

  private void removeAfter(@Nullable PendingAck before, PendingAck ack) {
    if (before == null) {
      first = ack.next;
    } else {
      before.next = ack.next;
    }
    if (ack == last) {
      last = before;
    }
    ack.next = null;
    size--;
  }
}
