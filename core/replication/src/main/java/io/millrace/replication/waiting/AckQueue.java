package io.millrace.replication.waiting;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import org.apache.kafka.common.protocol.Errors;

/// The produce requests that wait at one partition, lowest offset first. Used under the partition's
/// guard.
public final class AckQueue {

  /// One wait.
  public record Entry(long endOffset, AckWaiter waiter, int ticket) {}

  private static final Comparator<Entry> BY_OFFSET = Comparator.comparingLong(Entry::endOffset);

  private final PriorityQueue<Entry> onHighWatermark = new PriorityQueue<>(BY_OFFSET);
  private final PriorityQueue<Entry> onSync = new PriorityQueue<>(BY_OFFSET);

  public void add(long endOffset, boolean all, AckWaiter waiter, int ticket) {
    (all ? onHighWatermark : onSync).add(new Entry(endOffset, waiter, ticket));
  }

  public int size() {
    return onHighWatermark.size() + onSync.size();
  }

  /// Whether an `acks=all` wait ends at or below this offset.
  public boolean hasCommitted(long highWatermark) {
    return isReached(onHighWatermark, highWatermark);
  }

  /// Tells those who waited, mostly nobody, after every append: no iterator. Without the guard.
  public static void finish(List<Entry> entries, Errors error) {
    for (int i = 0; i < entries.size(); i++) {
      Entry entry = entries.get(i);
      entry.waiter().onAck(entry.ticket(), error);
    }
  }

  /// Removes and returns the waits that are over.
  public List<Entry> takeReached(long highWatermark, long synced) {
    if (!isReached(onHighWatermark, highWatermark) && !isReached(onSync, synced)) {
      return List.of();
    }
    List<Entry> reached = new ArrayList<>(2);
    takeUpTo(onHighWatermark, highWatermark, reached);
    takeUpTo(onSync, synced, reached);
    return reached;
  }

  private static boolean isReached(PriorityQueue<Entry> queue, long offset) {
    Entry head = queue.peek();
    return head != null && head.endOffset() <= offset;
  }

  private static void takeUpTo(PriorityQueue<Entry> queue, long offset, List<Entry> into) {
    for (Entry head = queue.peek();
        head != null && head.endOffset() <= offset;
        head = queue.peek()) {
      queue.remove();
      into.add(head);
    }
  }

  public List<Entry> takeAll() {
    List<Entry> all = new ArrayList<>();
    takeUpTo(onHighWatermark, Long.MAX_VALUE, all);
    takeUpTo(onSync, Long.MAX_VALUE, all);
    return all;
  }

  public void forget(AckWaiter waiter) {
    onHighWatermark.removeIf(entry -> entry.waiter() == waiter);
    onSync.removeIf(entry -> entry.waiter() == waiter);
  }
}
