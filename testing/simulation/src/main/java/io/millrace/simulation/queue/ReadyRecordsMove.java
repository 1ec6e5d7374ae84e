package io.millrace.simulation.queue;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.millrace.simulation.audit.InvariantBroken;
import io.millrace.simulation.client.ShareRequests.Delivery;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.AcknowledgeType;

/// The rule of progress for a share group with `share.order=key`, in a run without faults: when a
/// record's predecessor is accepted, a waiting fetch gets it without a further append or a timeout.
final class ReadyRecordsMove {
  /// Of the fetches, so that a timeout is clearly later than a wake-up.
  static final int WAIT_MS = 800;

  private static final long SLACK_NANOS = MILLISECONDS.toNanos(WAIT_MS / 2);
  private static final long LOCK_NANOS = MILLISECONDS.toNanos(QueueWork.LOCK_MS);

  private static final class Key {
    /// Of the latest delivery.
    long deliveredNanos;

    /// When the last lock ends that a worker has not acknowledged in time.
    long heldNanos;

    long acceptedNanos = Long.MAX_VALUE;
    boolean locked;
  }

  private final Map<List<Object>, Key> keys = new HashMap<>();

  /// By partition, when each new highest offset was delivered. Lower ones were readable then.
  private final Map<Integer, TreeMap<Long, Long>> readable = new HashMap<>();

  /// @param fetchNanos when the fetch was sent
  void onDelivery(List<Object> name, Delivery delivery, long fetchNanos, long nowNanos) {
    Key key = keys.computeIfAbsent(name, _ -> new Key());
    TreeMap<Long, Long> highest =
        readable.computeIfAbsent(delivery.partition(), _ -> new TreeMap<>());
    Map.Entry<Long, Long> passed = highest.ceilingEntry(delivery.offset());
    if (passed == null) {
      highest.put(delivery.offset(), nowNanos);
    } else if (delivery.count() == 1) {
      long readyNanos = Math.max(Math.max(key.acceptedNanos, key.heldNanos), passed.getValue());
      long waitedNanos = nowNanos - Math.max(readyNanos, fetchNanos);
      if (waitedNanos > SLACK_NANOS) {
        throw new InvariantBroken(
            ReadyRecordsMove.class,
            "%s was ready for %d ms while a fetch waited"
                .formatted(delivery, waitedNanos / 1_000_000));
      }
    }
    // After a renewal, the lost lock may have begun only now.
    key.heldNanos = key.locked ? nowNanos + LOCK_NANOS : key.heldNanos;
    key.locked = true;
    key.deliveredNanos = nowNanos;
    key.acceptedNanos = Long.MAX_VALUE;
  }

  void onAcknowledging(List<Object> name, AcknowledgeType type, long nowNanos) {
    Key key = keys.computeIfAbsent(name, _ -> new Key());
    boolean inTime = key.locked && nowNanos - key.deliveredNanos < LOCK_NANOS / 2;
    key.acceptedNanos = inTime && type == AcknowledgeType.ACCEPT ? nowNanos : Long.MAX_VALUE;
    key.locked = !inTime;
  }
}
