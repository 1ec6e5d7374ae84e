package io.millrace.replication.waiting;

import io.millrace.runtime.Invariant;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// The [Subscription]s of one reader whose partitions have changed, in no particular order.
/// Partitions push from any thread, and one reader at a time polls. Takes no lock and allocates
/// nothing.
///
/// No wake-up is lost, because:
/// - S1: A subscription is in the queue at most once. Only the signal that raises its count from
///   zero pushes it, and the count is reset only after it has left the queue.
/// - S2: The reader subscribes, or resets the count, *before* it reads the partition, and the
///   partition signals *after* it has changed. The partition's guard orders the read and the
///   change: either the read sees the change, or the signal finds the subscription clean.
/// - S3: The reader publishes its waiter and then checks the queue. A partition pushes and then
///   checks for a waiter. All four accesses are volatile, so one side sees the other.
public final class ChangeQueue<T> {

  private final AtomicReference<@Nullable Subscription<T>> pushed = new AtomicReference<>();
  private volatile @Nullable Watcher waiter;

  /// Taken from [#pushed] in one step, and not yet polled.
  private @Nullable Subscription<T> taken;

  private boolean readsUncommitted;

  boolean readsUncommitted() {
    return readsUncommitted;
  }

  /// Sets [Watcher#readsUncommitted] for the subscriptions that subscribe from now on.
  public void readsUncommitted(boolean follower) {
    readsUncommitted = follower;
  }

  void push(Subscription<T> subscription) {
    Subscription<T> head;
    do {
      head = pushed.get();
      subscription.next = head;
    } while (!pushed.compareAndSet(head, subscription));
    wake();
  }

  private void wake() {
    Watcher waiting = waiter;
    if (waiting != null) {
      waiting.signal();
    }
  }

  /// Begins a round of [#poll]. Later changes wait for the next round, so each round ends.
  public void take() {
    Invariant.check(taken == null, "S1: the last round was not polled to its end");
    if (pushed.get() != null) {
      taken = pushed.getAndSet(null);
    }
  }

  /// The subject of the next changed subscription, or null at the end of the round.
  public @Nullable T poll() {
    Subscription<T> first = taken;
    if (first == null) {
      return null;
    }
    taken = first.next;
    first.next = null;
    return first.renew();
  }

  /// Signals `watcher` if the queue is not empty, and at each push until [#stopWaiting].
  public void await(Watcher watcher) {
    waiter = watcher;
    if (pushed.get() != null) {
      watcher.signal();
    }
  }

  public void stopWaiting() {
    if (waiter != null) {
      waiter = null;
    }
  }
}
