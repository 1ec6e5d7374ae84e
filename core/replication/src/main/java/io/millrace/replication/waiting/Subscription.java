package io.millrace.replication.waiting;

import io.millrace.runtime.Invariant;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// One reader's standing interest in one partition. The first signal puts it in the reader's
/// [ChangeQueue]; further signals only count until the reader takes it out.
///
/// ```
///  CLEAN  --signal-->                     QUEUED
///  QUEUED --MAX_UNREAD_SIGNALS more-->    LAPSED: leaves the partition's watchers
///  QUEUED, LAPSED --the reader polls-->   CLEAN, and among the watchers
/// ```
///
/// A reader that has stopped fetching therefore costs a busy partition a bounded number of calls.
/// [#signal] may be called from any thread, and the rest by one reader at a time.
public final class Subscription<T> implements Watcher {

  /// High enough that a reader that is only busy seldom has to subscribe again.
  static final int MAX_UNREAD_SIGNALS = 64;

  private final ChangeQueue<T> queue;
  private final T subject;
  private final AtomicInteger unreadSignals = new AtomicInteger();
  private volatile @Nullable Watchers source;

  /// The link of [ChangeQueue]. Published by its compare-and-set.
  @Nullable Subscription<T> next;

  /// @param subject what [ChangeQueue#poll] returns for this subscription
  public Subscription(ChangeQueue<T> queue, T subject) {
    this.queue = queue;
    this.subject = subject;
  }

  /// Subscribes to a partition instead of the previous one. Call it before reading the partition.
  public void subscribe(Watchers partition) {
    cancel();
    source = partition;
    partition.add(this);
  }

  public void cancel() {
    Watchers partition = source;
    if (partition != null) {
      source = null;
      partition.remove(this);
    }
  }

  @Override
  public boolean readsUncommitted() {
    return queue.readsUncommitted();
  }

  @Override
  public void signal() {
    int signals = unreadSignals.incrementAndGet();
    if (signals == 1) {
      queue.push(this);
    } else if (signals > MAX_UNREAD_SIGNALS && source instanceof Watchers partition) {
      partition.removeIfLapsed(this);
    }
  }

  boolean hasLapsed() {
    return unreadSignals.get() > MAX_UNREAD_SIGNALS;
  }

  /// It has left the queue. The next signal puts it back.
  T renew() {
    int signals = unreadSignals.getAndSet(0);
    Invariant.check(signals > 0, "S1: a subscription was queued without a signal");
    if (signals > MAX_UNREAD_SIGNALS && source instanceof Watchers partition) {
      partition.add(this);
    }
    return subject;
  }
}
