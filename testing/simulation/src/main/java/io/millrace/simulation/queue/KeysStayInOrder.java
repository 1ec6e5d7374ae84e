package io.millrace.simulation.queue;

import io.millrace.simulation.audit.InvariantBroken;
import io.millrace.simulation.client.ShareRequests.Delivery;
import io.millrace.simulation.model.JobsFinishOnce.Served;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The rules of order for a share group with `share.order=key`. A leader that has been replaced
/// without knowing it is exempt.
///
/// 1. Once a record is delivered, neither that leader nor a later one delivers an earlier record of
///    its key.
/// 2. No record is delivered while a worker, even a crashed one, has an earlier record of its key
///    and is within its lock.
final class KeysStayInOrder {
  private record Delivered(long offset, long tick, Served served) {}

  private record Lock(String worker, Delivery delivery, long untilNanos) {}

  private final Map<List<Object>, List<Delivered>> delivered = new HashMap<>();
  private final Map<List<Object>, List<Lock>> locks = new HashMap<>();

  /// By worker and value. One that arrives late also ends the worker's next lock on that record.
  private final Set<List<String>> unconfirmed = new HashSet<>();

  /// @param key the partition and the record's key
  /// @param lockedUntilNanos the earliest end of the lock; 0 if its leader had been replaced
  void onDelivery(
      String worker,
      List<Object> key,
      Delivery delivery,
      Served served,
      long tick,
      long nowNanos,
      long lockedUntilNanos) {
    List<Delivered> earlier = delivered.computeIfAbsent(key, _ -> new ArrayList<>());
    for (Delivered other : earlier) {
      if (other.offset > delivery.offset()
          && other.tick < served.sentTick()
          && other.served.maxEpoch() <= served.minEpoch()) {
        throw broken(delivery + " is delivered after offset " + other.offset + " of its key");
      }
    }
    earlier.add(new Delivered(delivery.offset(), tick, served));

    List<Lock> held = locks.computeIfAbsent(key, _ -> new ArrayList<>());
    held.removeIf(lock -> lock.untilNanos <= nowNanos);
    for (Lock lock : held) {
      if (lock.delivery.offset() < delivery.offset()) {
        throw broken(delivery + " is delivered while " + lock.worker + " has " + lock.delivery);
      }
    }
    if (!unconfirmed.contains(List.of(worker, delivery.value()))) {
      held.add(new Lock(worker, delivery, lockedUntilNanos));
    }
  }

  /// The worker has stopped processing the record.
  void onAcknowledging(String worker, List<Object> key, Delivery delivery) {
    unconfirmed.add(List.of(worker, delivery.value()));
    locks
        .computeIfAbsent(key, _ -> new ArrayList<>())
        .removeIf(
            lock -> lock.worker.equals(worker) && lock.delivery.offset() == delivery.offset());
  }

  void onConfirmed(String worker, Delivery delivery) {
    unconfirmed.remove(List.of(worker, delivery.value()));
  }

  private static InvariantBroken broken(String violation) {
    return new InvariantBroken(KeysStayInOrder.class, violation);
  }
}
