package io.millrace.simulation.queue;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.millrace.simulation.client.ShareRequests.Delivery;
import io.millrace.simulation.model.JobsFinishOnce.Served;
import io.millrace.simulation.model.Model;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.clients.consumer.AcknowledgeType;

/// Passes what the workers of an ordered group do to [KeysStayInOrder] and [ReadyRecordsMove].
final class OrderWatch {
  /// Leaves a margin for the drift of clocks.
  private static final long LOCK_NANOS = MILLISECONDS.toNanos(QueueWork.LOCK_MS) * 9 / 10;

  /// When a request was sent, and the highest leader epoch of each partition on any node then.
  record Sent(long nanos, List<Integer> newestEpochs) {}

  private final Model model;
  private final boolean calm;
  private final KeysStayInOrder order = new KeysStayInOrder();
  private final ReadyRecordsMove progress = new ReadyRecordsMove();

  OrderWatch(Model model) {
    this.model = model;
    this.calm = model.program.scenario().possibleFaults().isEmpty();
  }

  private List<Object> key(Delivery delivery) {
    return List.of(
        delivery.partition(), Objects.requireNonNull(model.clients.keyOf(delivery.value())));
  }

  void onDelivery(String worker, Delivery delivery, Sent sent, Served served) {
    long now = model.nanos.getAsLong();
    boolean current = served.minEpoch() >= sent.newestEpochs.get(delivery.partition());
    order.onDelivery(
        worker,
        key(delivery),
        delivery,
        served,
        model.jobs.tick(),
        now,
        current ? sent.nanos + LOCK_NANOS : 0);
    if (calm) {
      progress.onDelivery(key(delivery), delivery, sent.nanos, now);
    }
  }

  void onAcknowledging(String worker, Delivery delivery, AcknowledgeType type) {
    if (type != AcknowledgeType.RENEW) {
      order.onAcknowledging(worker, key(delivery), delivery);
      progress.onAcknowledging(key(delivery), type, model.nanos.getAsLong());
    }
  }

  void onConfirmed(String worker, Delivery delivery) {
    order.onConfirmed(worker, delivery);
  }
}
